using FedActors.Core.Projects;

namespace FedActors.Runs.Tabular;

/// <summary>Reads a project file. It has no defaults that would widen what a site approves.</summary>
internal static class ProjectFile
{
    private const string All = "all", Masks = "masks", Privacy = "differential-privacy";

    /// <param name="findKey">Returns the key of a person who has none in the file, or null if the person is unknown.</param>
    /// <exception cref="HoconException">A setting is missing, unknown or invalid.</exception>
    public static Project Read(ConfigSection root, Func<string, string?> findKey)
    {
        string name = root.RequiredString("name");
        string dataSet = root.String("data-set", SiteRequest.DefaultDataSet);
        IReadOnlyList<string> protections = root.Strings("protections", []);
        if (!SiteNames.IsName(name) || name == Project.None)
        {
            throw root.Error("name", $"expected {PeerUrn.NameRule}, other than \"{Project.None}\".");
        }

        string purpose = root.RequiredString("purpose");
        string[] people = ReadList(root, "people") ?? throw root.Error("people", "list the people by name.");
        var project = new Project(name, purpose, [.. people.Select(person => ReadMember(root, person, findKey))], ReadEnd(root))
        {
            Sites = ReadList(root, "sites"),
            Columns = ReadList(root, "columns"),
            Methods = ReadList(root, "methods"),
            DataSet = dataSet == All ? null : dataSet,
            CloseQuestions = root.Choice("close-questions", CloseQuestionRule.HoldBack),
            RequiresMasks = protections.Contains(Masks),
            RequiresPrivacy = protections.Contains(Privacy),
            SharesResults = root.Bool("share-results", false),
            IsOptional = root.Bool("optional", false),
        };
        root.RejectUnknown();
        if (protections.Except([Masks, Privacy]).FirstOrDefault() is { } unknown)
        {
            throw root.Error("protections", $"found \"{unknown}\"; expected {Masks}, {Privacy} or both.");
        }

        return project;
    }

    private static DateOnly ReadEnd(ConfigSection root) =>
        DateOnly.TryParseExact(root.RequiredString("ends"), "yyyy-MM-dd", CultureInfo.InvariantCulture, default, out var ends)
            ? ends
            : throw root.Error("ends", "expected the project's last day, such as \"2030-12-31\".");

    /// <summary>Returns the names in a list, or null for <c>all</c>.</summary>
    private static string[]? ReadList(ConfigSection root, string name)
    {
        if (root.HasList(name) && root.Strings(name) is [_, ..] names)
        {
            return [.. names.Distinct().Order(StringComparer.Ordinal)];
        }

        if (!root.HasList(name) && root.String(name, "") == All)
        {
            return null;
        }

        throw root.Error(name, $"this setting is required; write {name} = [first, second], or {name} = {All}.");
    }

    private static ProjectMember ReadMember(ConfigSection root, string person, Func<string, string?> findKey)
    {
        if (!SiteNames.IsName(person))
        {
            throw root.Error("people", $"a name has {PeerUrn.NameRule}.");
        }

        string path = $"keys.{person}";
        string? key = root.HasValue(path) ? root.RequiredString(path) : findKey(person);
        if (key is null || Sha256Digest.ReadName(key) is null)
        {
            throw root.Error("people", $"no valid key is known for {person}. Name the authority that issued their kit with --ca, "
                + $"or set {path} to the key that `fedactors project list` shows them.");
        }

        return new ProjectMember(person, key);
    }
}
