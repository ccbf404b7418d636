using FedActors.Core.Projects;

namespace FedActors.Cli.Cluster;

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
        if ((run.Project ?? usual) is not ({ } name and not Project.None))
        {
            if (run.Project is null && usual is null && kit.Identity.Role == PeerRole.Researcher
                && Projects(cluster) is [_, ..] own)
            {
                ErrorLine.WarnOnce("the run has no project, so no approval of a project covers it. Set project to "
                    + $"{string.Join(", ", own.Select(each => each.Name))} or {Project.None}, or set a default with "
                    + "operator.project in your kit.");
            }

            return plain;
        }

        Project project = Projects(cluster).FirstOrDefault(each => each.Name == name) ?? throw new MalformedInputException(
            "project", $"{kit.Identity.Name} has no project named {name}; `fedactors project list` shows the projects.");
        FederationOptions placed = Within(project, plain);
        DateTimeOffset now = DateTimeOffset.UtcNow;

        // Describe the run as the seed node will read it.
        var asked = RunDescription.Of(
            FederationReader.ReadText(EffectiveConfiguration.Json(placed), "the run", placed.Strategy.Catalogue));
        if ((project.People.Contains(Member) ? project.Excess(asked, run.Methods, now)
            : $"the project {name} does not list {ProjectSummary.Describe(Member)}") is not { } problem)
        {
            DateTimeOffset expires = run.Study is null ? DateTimeOffset.MaxValue : now + SignedRequest.Lifetime;
            var request = new SignedRequest(kit.Identity.Federation, project.ToJson(), Member.Name, expires, asked);
            return placed with { Project = name, SignedRequest = request.Sign(kit.Certificate) };
        }

        ErrorLine.WarnOnce(run.Project is null && project.IsOptional ? $"{problem}, so the run has no project."
            : throw new MalformedInputException(
                "project", $"{problem}. Change the run, or ask an operator to widen the project."));
        return plain;
    }

    /// <summary>Returns the sites of the named or default project; null if it is open to all, or if there is none.</summary>
    public IReadOnlyList<string>? SitesOf(string? project, ClusterConnection cluster) =>
        (project ?? usual) is { } name and not Project.None
            ? Projects(cluster).FirstOrDefault(each => each.Name == name)?.Sites : null;

    public IReadOnlyList<Project> Projects(ClusterConnection cluster)
    {
        IReadOnlyList<Project> known = cluster.AskAny(client => client.ProjectsAsync());
        string file = Path.Combine(kit.Directory, DefaultFile);
        return usual is null || known.Any(project => project.Name == usual) || !File.Exists(file) ? known
            : [.. known, cluster.AskAny(
                client => client.SaveProjectAsync(ProjectFile.Read(ConfigurationLoader.Load(file, []), _ => null)))];
    }

    /// <summary>Takes from the project the sites, data set, features and masks that the run leaves open.</summary>
    private static FederationOptions Within(Project project, FederationOptions run)
    {
        DataRequest data = run.Data.Request;
        data = data with { Set = data.Set ?? (project.DataSet == SiteRequest.DefaultDataSet ? null : project.DataSet) };
        if (project.Columns is { } columns && data.Columns is [] && run.Study is null or { TrainsTrees: true, Privacy: null })
        {
            data = data with { Columns = [.. columns.Concat(data.Derive?.Keys ?? []).Where(name => !DataRequest.Names(run.Data.RequestForSites.Ignored, name))] };
        }

        run = run with { Data = run.Data with { Request = data } };
        run = run is { Study: not null, Run: { Sites: [], MembersMin: 1, UploadsMin: 1 } } && project.Sites is { } sites
            ? run with { Run = run.Run with { Sites = sites } } : run;
        return project.RequiresMasks && run.MasksByDefault
            ? run.ForStudyOf(SecAggSetting.CohortMin) with { MasksByDefault = false } : run;
    }
}
