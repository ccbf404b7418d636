using System.Text.Json.Nodes;
using FedActors.Core.Projects;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors project</c>: registers projects at the seed nodes, and brings them to a site's steward.</summary>
internal static class ProjectCommand
{
    public static Command Build() => new DocumentedCommand(
        "project", "Register and list projects, which each site approves once for all their runs.",
        "fedactors project add heart.conf --ca ca --kit kits/olga", "fedactors project list --kit kits/lyon")
    {
        BuildAdd(), BuildList(),
    };

    private static DocumentedCommand BuildAdd()
    {
        var file =
            new Argument<string>("FILE.conf") { Description = "The project file. It replaces a project of the same name." };
        Option<string?> authority = Options.Text("--ca", "DIR", "The certificate authority, which knows the people's keys.");
        return new DocumentedCommand("add", "Register a project, or a new version of it.", "fedactors project add heart.conf --ca ca --kit kits/olga")
        {
            file, authority, KitOptions.Chosen, Options.Json,
        }.Does(parsed =>
        {
            using ClusterConnection cluster = KitOptions.Open(parsed);
            if (!cluster.Identity.May(Operation.Administer))
            {
                throw new UsageException($"only an operator can add a project, but this kit belongs to {cluster.Identity}.");
            }

            AuthorityIndex? index = parsed.GetValue(authority) is { } directory ? AuthorityIndex.Read(directory) : null;
            Project project =
                ProjectFile.Read(ConfigurationLoader.Load(ConfigurationFile.Require(parsed.GetValue(file)!), []), person =>
                index?.Of(person) is [.., { RevokedAt: null, Role: PeerRole.Operator or PeerRole.Researcher } issued]
                    ? KeyDigest.Of(Convert.FromBase64String(issued.PublicKey)) : null);
            ErrorLine.Warn([.. Doubts(project, index).Select(SafeText.Line)]);
            cluster.Ask(client => client.SaveProjectAsync(project));
            JsonAnswer.Print(parsed, () => JsonOf(project),
                [
                    .. Lines(project), "",
                    project.IsOptional ? "A steward who wants to approve it fetches it with `fedactors project list`."
                        : "Each running node now shows it to its steward, in `fedactors page` and `fedactors site pending`.",
                ]);
        });
    }

    private static DocumentedCommand BuildList() => new DocumentedCommand(
        "list", "Show your projects. With a site's kit, also fetch them for approval.", "fedactors project list --kit kits/lyon")
    {
        KitOptions.Chosen, Options.Set, Options.Json,
    }.Does(parsed =>
    {
        using ClusterConnection cluster = KitOptions.Open(parsed, isForNodes: true);
        IReadOnlyList<Project> projects = cluster.Signer.ListProjects(cluster);
        RequestStatus[]? offered = cluster.Site is { } site ? [.. projects.Select(site.Offer)] : null;
        JsonAnswer.Print(parsed,
            () => new JsonObject { ["projects"] = JsonAnswer.List(projects, JsonOf), ["key"] = cluster.Signer.Member.Key },
        [
            .. (offered?.Select(RequestText.Lines) ?? projects.Select(Lines)).SelectMany(lines => lines.Append(""))
            .DefaultIfEmpty("You have no projects."),
            .. offered?.Where(status => !status.IsApproved).Select(status => SafeText.Line(
                $"To approve {status.Run}, with the same --kit: fedactors site approve {status.ShortDigest}"))
                ?? [$"Your key: {cluster.Signer.Member.Key}"],
        ]);
    });

    private static IEnumerable<string> Doubts(Project project, AuthorityIndex? index) =>
    [
        .. (project.Sites ?? []).Where(site => index?.Of(site) is [])
        .Select(site => $"the authority has not admitted a site named {site}."),
        .. (project.Methods ?? []).Except(MethodCatalogue.BuiltIn.Kinds)
        .Except(Enum.GetValues<ModelKind>().Select(kind => SettingType.Kebab(kind)))
            .Select(method => $"{method} is not a built-in value of analysis.kind or model.kind."),
        .. project.HasEnded(DateTimeOffset.UtcNow) ? ["the project has already ended, so it can start no run."] : (string[])[],
    ];

    private static JsonObject JsonOf(Project project) =>
        JsonNode.Parse(project.ToJson())!.AsObject().And("digest", $"{project.Digest()}");

    private static IEnumerable<string> Lines(Project project) => ProjectSummary.Of(project)
        .SelectMany(part => RequestText.Labelled(part.Heading, RequestSummary.Lines(part.Heading, part.Text)))
        .Prepend(SafeText.Line($"Project {project.Name}, version {RequestStatus.Shorten($"{project.Digest()}")}"));
}
