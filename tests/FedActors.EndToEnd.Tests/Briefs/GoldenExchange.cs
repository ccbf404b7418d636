namespace FedActors.EndToEnd.Tests.Briefs;

/// <summary>
/// A golden file with the distinct messages of one run, a paragraph each. A paragraph that begins with <c>optional</c> is a
/// message whose presence depends on timing. FEDACTORS_WRITE_BRIEFS=1 rewrites the file, and keeps those paragraphs.
/// </summary>
internal sealed class GoldenExchange(string name)
{
    private const string Optional = "optional ";

    private static readonly string Folder = Path.Combine(Cluster.Root, "tests", "FedActors.EndToEnd.Tests", "Briefs", "Golden");

    public static IEnumerable<GoldenExchange> All =>
        Directory.GetFiles(Folder).Select(file => new GoldenExchange(Path.GetFileNameWithoutExtension(file)));

    private string FilePath => Path.Combine(Folder, $"{name}.txt");

    public IEnumerable<string> Required => Read().Where(message => !IsOptional(message));

    private IEnumerable<string> Allowed => Read().Where(IsOptional).Select(message => message[Optional.Length..]);

    public void Check(IReadOnlyCollection<string> seen)
    {
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_BRIEFS") == "1")
        {
            File.WriteAllText(FilePath, string.Join("\n\n", seen.Except(Allowed).Concat(Read().Where(IsOptional))) + "\n");
        }

        string[] differences =
        [
            .. Required.Except(seen).Select(message => $"Not sent: {message}"),
            .. seen.Except(Required).Except(Allowed).Select(message => $"Not in the file: {message}"),
        ];
        Assert.True(differences.Length == 0, $"The messages differ from {name}.txt.\n\n{string.Join("\n\n", differences)}");
    }

    private static bool IsOptional(string message) => message.StartsWith(Optional, StringComparison.Ordinal);

    private string[] Read() => File.Exists(FilePath) ? File.ReadAllText(FilePath).TrimEnd().Split("\n\n") : [];
}
