using FedActors.Core.Projects;

namespace FedActors.Cli.Cluster;

/// <summary>Reads a project file. It has no defaults that would widen what a site approves.</summary>
internal static class ProjectFile
{
    private const string All = "all", Masks = "masks", Privacy = "differential-privacy";

    /// <param name="keyOf">Returns the key of a person who has none in the file, or null if the person is unknown.</param>
    /// <exception cref="HoconException">A setting is missing, unknown or invalid.</exception>
    public static Project Read(ConfigSection root, Func<string, string?> keyOf)
    {
        string name = root.RequiredString("name"), set = root.String("data-set", SiteRequest.DefaultDataSet);
        IReadOnlyList<string> protections = root.Strings("protections", []);
        var project = new Project(
            SiteNames.IsName(name) && name != Project.None ? name
                : throw root.Error("name", $"expected {PeerUrn.NameRule}, other than \"{Project.None}\"."),
            root.RequiredString("purpose"),
            [.. (Listed(root, "people") ?? throw root.Error("people", "list the people by name."))
                .Select(person => MemberOf(root, person, keyOf))],
            DateOnly.TryParseExact(root.RequiredString("ends"), "yyyy-MM-dd", CultureInfo.InvariantCulture, default, out var ends)
                ? ends
                : throw root.Error("ends", "expected the project's last day, such as \"2030-12-31\"."))
        {
            Sites = Listed(root, "sites"), Columns = Listed(root, "columns"), Methods = Listed(root, "methods"),
            DataSet = set == All ? null : set, CloseQuestions = root.Choice("close-questions", CloseQuestionRule.HoldBack),
            RequiresMasks = protections.Contains(Masks), RequiresPrivacy = protections.Contains(Privacy),
            SharesResults = root.Bool("share-results", false), IsOptional = root.Bool("optional", false),
        };
        root.RejectUnknown();
        return protections.Except([Masks, Privacy]).FirstOrDefault() is not { } unknown ? project
            : throw root.Error("protections", $"found \"{unknown}\"; expected {Masks}, {Privacy} or both.");
    }

    private static string[]? Listed(ConfigSection root, string name) =>
        root.HasList(name) && root.Strings(name) is [_, ..] names ? [.. names.Distinct().Order(StringComparer.Ordinal)]
        : !root.HasList(name) && root.String(name, "") == All ? null
        : throw root.Error(name, $"this setting is required; write {name} = [first, second], or {name} = {All}.");

    private static ProjectMember MemberOf(ConfigSection root, string person, Func<string, string?> keyOf)
    {
        string path = SiteNames.IsName(person) ? $"keys.{person}" : throw root.Error("people", $"a name has {PeerUrn.NameRule}.");
        return (root.HasValue(path) ? root.RequiredString(path) : keyOf(person)) is { } key
            && Sha256Digest.ReadName(key) is not null
            ? new(person, key)
            : throw root.Error(
                "people", $"no valid key is known for {person}. Name the authority that issued their kit with --ca, or set "
                + $"{path} to the key that `fedactors project list` shows them.");
    }
}
