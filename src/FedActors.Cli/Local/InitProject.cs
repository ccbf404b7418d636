using FedActors.Core.Projects;

namespace FedActors.Cli.Local;

/// <summary>
/// The default project of <c>init</c>. One person already holds the given files, so their runs need no approval. Others may read
/// the results, so the sites still hold rows back from a close question.
/// </summary>
internal static class InitProject
{
    /// <summary>Says the same as <see cref="Notice"/> in one line.</summary>
    public const string Summary = "Your runs need no approval, and your code needs no review.";

    private const string Name = OwnFilesProject.Name;
    private const int Years = 5;

    public static string FileOf(LocalFederation federation) => Path.Combine(federation.OperatorKit, RunSigner.DefaultFile);

    public static string Notice(DataSetRules rules, bool isConfined) =>
        $"Because you hold these data, their sites have approved the project {Name}" + (rules.RequiresPrivacy
            ? ". They still require differential privacy in every run."
            : ". They still hold back a few rows if two results would otherwise reveal a person.")
        + $" The sites also trust you with code: what you send {(isConfined ? "runs in their sandbox without" : "needs no")} "
        + "review, until "
        + $"`fedactors site distrust {Name}`.";

    /// <summary>Returns the sites that still trust the operator with code.</summary>
    public static IEnumerable<SiteRecords> Trusting(LocalFederation federation)
    {
        ProjectMember owner = OwnerOf(federation);
        return federation.Sites.Select(name => SiteRecords.Read(federation.NodeFileOf(name), []))
            .Where(site => site.Trusts().Any(trust => trust.Run == Name && trust.Trusted?.Contains(owner) == true));
    }

    public static void Write(LocalFederation federation, string[] sites)
    {
        if (sites is [])
        {
            return;
        }

        ProjectMember owner = OwnerOf(federation);
        ResultFiles.Write(FileOf(federation), $"""
            # After a change, register this file with `fedactors project add`.
            name = {Name}
            purpose = "Any study of the files that were given to fedactors init, by their holder"
            people = [{owner.Name}]
            keys.{owner.Name} = "{owner.Key}"
            sites = all, columns = all, methods = all
            ends = "{DateTime.UtcNow.AddYears(Years):yyyy-MM-dd}"
            # A site that has not approved this project treats its runs as runs without a project.
            optional = true

            """);
        ResultFiles.Append(Path.Combine(federation.OperatorKit, KitDirectory.ConfigurationFile(PeerRole.Operator)),
            $"\n# The project of runs that name none.\noperator.project = {Name}\n");
        Approve(federation, sites, "fedactors init was given this site's data");
    }

    /// <summary>Lets sites approve the project, and trust its owner with code.</summary>
    public static void Approve(LocalFederation federation, string[] sites, string reason)
    {
        ProjectMember owner = OwnerOf(federation);
        Project project = ProjectFile.Read(ConfigurationLoader.Load(FileOf(federation), []), _ => null);
        foreach (SiteRecords site in sites.Select(name => SiteRecords.Read(federation.NodeFileOf(name), [])))
        {
            site.Decide(site.Offer(project), Verdict.Approved, owner.Name, reason);
            site.Trust(Name, [owner], owner.Name, reason);
        }
    }

    private static ProjectMember OwnerOf(LocalFederation federation) =>
        new RunSigner(SiteKit.Load(federation.OperatorKit), Name).Member;
}
