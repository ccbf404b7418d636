using FedActors.Core.Projects;

namespace FedActors.Runs.Tabular;

/// <summary>Places a run in its project, and signs it with the kit's key.</summary>
/// <param name="usual">The kit's default project, or null.</param>
internal sealed class RunSigner(SiteKit kit, string? usual)
{
    /// <summary>
    /// The file in an operator's kit from which the default project is registered when it is first needed.
    /// </summary>
    public const string DefaultFile = "project.conf";

    public ProjectMember Member => new(kit.Identity.Name, KeyDigest.Of(kit.Certificate));

    /// <exception cref="MalformedInputException">The run does not fit its project.</exception>
    public FederationOptions Sign(FederationOptions run, ClusterConnection cluster)
    {
        FederationOptions plain = run with { Project = null, SignedRequest = null };
        string? name = run.Project ?? usual;
        if (name is null)
        {
            WarnOfMissingProject(cluster);
        }

        if (name is null or Project.None)
        {
            return plain;
        }

        Project project = FindProject(name, cluster) ?? throw new MalformedInputException(
            "project", $"{kit.Identity.Name} has no project named {name}; `fedactors project list` shows the projects.");
        FederationOptions placed = PlaceIn(project, plain);
        DateTimeOffset now = DateTimeOffset.UtcNow;

        // Describe the run as the seed node will read it.
        var asked = RunDescription.Of(
            run.Reader.ReadText(EffectiveConfiguration.Json(placed), "the run", placed.Strategy.Catalogue));
        string? excess = project.People.Contains(Member)
            ? project.Excess(asked, run.Methods, now)
            : $"the project {name} does not list {ProjectSummary.Describe(Member)}";
        if (excess is null)
        {
            DateTimeOffset expires = run is TrainingOptions ? DateTimeOffset.MaxValue : now + SignedRequest.Lifetime;
            var request = new SignedRequest(kit.Identity.Federation, project.ToJson(), Member.Name, expires, asked);
            return placed with { Project = name, SignedRequest = request.Sign(kit.Certificate) };
        }

        if (run.Project is not null || !project.IsOptional)
        {
            throw new MalformedInputException("project", $"{excess}. Change the run, or ask an operator to widen the project.");
        }

        cluster.Messages.WarnOnce($"{excess}, so the run has no project.");
        return plain;
    }

    /// <summary>Signs stored settings, which name their project if they have one. A default project may be optional.</summary>
    /// <inheritdoc cref="Sign"/>
    public FederationOptions SignAgain(FederationOptions run, ClusterConnection cluster)
    {
        string project = run.Project ?? Project.None;
        return Sign(run with { Project = project == usual ? null : project }, cluster);
    }

    /// <summary>Returns the sites of the named or default project; null if it is open to all, or if there is none.</summary>
    public IReadOnlyList<string>? FindSites(string? project, ClusterConnection cluster) => FindChosen(project, cluster)?.Sites;

    /// <summary>Whether the project allows this kind of model or analysis. Without a project, any is allowed.</summary>
    public bool CoversMethod(string? project, string method, ClusterConnection cluster) =>
        FindChosen(project, cluster)?.Methods?.Contains(method) != false;

    /// <summary>Returns the stated project, or else the kit's default one; null for none.</summary>
    private Project? FindChosen(string? project, ClusterConnection cluster)
    {
        string? name = project ?? usual;
        return name is null or Project.None ? null : FindProject(name, cluster);
    }

    /// <summary>Returns the projects that the kit may see, after registering its default project if that is missing.</summary>
    public IReadOnlyList<Project> ListProjects(ClusterConnection cluster) =>
        [.. ListStored(cluster).Select(OwnFilesProject.Narrow)];

    private IReadOnlyList<Project> ListStored(ClusterConnection cluster)
    {
        IReadOnlyList<Project> known = cluster.AskAny(client => client.ProjectsAsync());
        string file = Path.Combine(kit.Directory, DefaultFile);
        if (usual is null || known.Any(project => project.Name == usual) || !File.Exists(file))
        {
            return known;
        }

        Project missing = ProjectFile.Read(ConfigurationLoader.Load(file, []), _ => null);
        return [.. known, cluster.AskAny(client => client.SaveProjectAsync(missing))];
    }

    private Project? FindProject(string name, ClusterConnection cluster) =>
        ListProjects(cluster).FirstOrDefault(project => project.Name == name);

    private void WarnOfMissingProject(ClusterConnection cluster)
    {
        if (kit.Identity.Role == PeerRole.Researcher && ListProjects(cluster) is [_, ..] projects)
        {
            cluster.Messages.WarnOnce("the run has no project, so no approval of a project covers it. Set project to "
                + $"{string.Join(", ", projects.Select(project => project.Name))} or {Project.None}, or set a default with "
                + "operator.project in your kit.");
        }
    }

    /// <summary>Takes from the project the sites, data set, features and masks that the run leaves open.</summary>
    private static FederationOptions PlaceIn(Project project, FederationOptions run)
    {
        DataRequest data = run.Data.Request;
        if (data.Set is null && project.DataSet != SiteRequest.DefaultDataSet)
        {
            data = data with { Set = project.DataSet };
        }

        bool usesAllColumns = data.Columns is [] && run is { TrainsModel: true, PersonPrivacy: null };
        if (usesAllColumns && project.Columns is { } columns)
        {
            IEnumerable<string> features = columns.Concat(data.Derive?.Keys ?? [])
                .Where(name => !DataRequest.Names(run.Data.RequestForSites.Ignored, name));
            data = data with { Columns = [.. features] };
        }

        run = run with { Data = run.Data with { Request = data } };
        return run is StudyOptions study ? PlaceStudy(study, project) : run;
    }

    private static StudyOptions PlaceStudy(StudyOptions run, Project project)
    {
        bool leavesSitesOpen = run.Run is { Sites: [], MembersMin: 1, UploadsMin: 1, MembersExpected: null };
        if (leavesSitesOpen && project.Sites is { } sites)
        {
            run = run with { Run = run.Run with { Sites = sites } };
        }

        if (project.RequiresMasks && run.MasksByDefault)
        {
            run = run.ForStudyOf(SecAggSetting.CohortMin) with { MasksByDefault = false };
        }

        return run;
    }
}
