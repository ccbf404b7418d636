using System.Text.Json.Nodes;
using FedActors.Core.Projects;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site trust</c> and <c>distrust</c>: whose code runs at this site without review.</summary>
internal static class TrustCommands
{
    private static readonly Argument<string> Name = new("PROJECT") { Description = "A project that this site has approved." };
    private static readonly Option<string[]> People =
        Options.Several("--person", "NAME", "Only this researcher, instead of all of them.");

    public static Command BuildTrust() => Build(
        "trust", "Run the code that a project's present researchers sign without reviewing it. The sandbox still applies.",
        (site, project, trusted, names) => trusted.Union(Among(site.Projects.Approved(project)?.People
            ?? throw new UsageException($"this site has approved no project named {project}. Approve it first; "
                + "`fedactors site pending --all` lists the projects."), names)));

    public static Command BuildDistrust() => Build(
        "distrust", "Review the code of a project's researchers again. Code that is running on trust stops at once.",
        (_, project, trusted, names) => trusted is [] ? throw new UsageException(
            $"nobody in a project named {project} is trusted with code; `fedactors site pending` shows who is.")
            : trusted.Except(Among(trusted, names)));

    public static JsonObject Json(Approval trust) => new JsonObject()
        .And("project", trust.Run)
        .And("people", JsonAnswer.List(trust.Trusted!, person => new JsonObject { ["name"] = person.Name, ["key"] = person.Key }))
        .And("by", trust.By)
        .And("time", trust.Time);

    public static string Line(Approval trust) => SafeText.Line($"{CodeSummary.Trust(trust)}.");

    private static DocumentedCommand Build(string verb, string description,
        Func<SiteRecords, string, IReadOnlyList<ProjectMember>, string[], IEnumerable<ProjectMember>> change) =>
        new DocumentedCommand(verb, description, $"fedactors site {verb} heart --person anna --kit kits/north")
        {
            Name, People, DecisionCommands.Reason, DecisionCommands.By,
        }.AtSite((site, parsed) =>
        {
            string project = parsed.GetValue(Name)!;
            IReadOnlyList<ProjectMember> before = site.Trusts().FirstOrDefault(trust => trust.Run == project)?.Trusted ?? [];
            Approval decided = site.Trust(project, [.. change(site, project, before, parsed.GetValue(People) ?? [])],
                DecisionCommands.PersonOf(parsed), parsed.GetValue(DecisionCommands.Reason));
            JsonAnswer.Print(parsed, () => Json(decided), Line(decided));
        });

    private static IEnumerable<ProjectMember> Among(IReadOnlyList<ProjectMember> people, string[] names) =>
        names.Except(people.Select(person => person.Name)).FirstOrDefault() is { } unknown
            ? throw new UsageException(SafeText.Line(
                $"--person is {unknown}; expected one of {string.Join(", ", people.Select(person => person.Name))}."))
            : people.Where(person => names is [] || names.Contains(person.Name));
}
