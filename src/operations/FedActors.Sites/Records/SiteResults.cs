namespace FedActors.Sites.Records;

/// <summary>
/// The results that are kept at a site, one file per run and result name. The node writes them; CLI commands and the dashboard
/// read them.
/// </summary>
/// <param name="state">The node's state directory.</param>
internal sealed class SiteResults(string state)
{
    private readonly string _directory = Path.Combine(state, "results");

    public static ResultJson Json =>
        field ??= new(new(ResultJson.Default.Options) { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals });

    /// <summary>Stores a result, replacing the run's earlier result with the same name.</summary>
    /// <returns>False if an identical result was already stored.</returns>
    public bool Keep(string run, AnalysisResult result)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(new SiteResult(run, result), Json.SiteResult);
        string path = PathOf(run, result.Name ?? result.Title);
        if (File.Exists(path) && DurableFile.ReadAllBytes(path).AsSpan().SequenceEqual(json))
        {
            return false;
        }

        DurableFile.CreateDirectory(_directory);
        DurableFile.Replace(path, file => file.Write(json));
        return true;
    }

    /// <summary>Returns all results, oldest first.</summary>
    /// <exception cref="MalformedInputException">A file is damaged.</exception>
    public IReadOnlyList<SiteResult> All() => !Directory.Exists(_directory) ? []
        : [.. Directory.GetFiles(_directory, "*.json").Select(Read).OrderBy(each => each.Time)];

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public SiteResult? Find(string run, string name) => Has(run, name) ? Read(PathOf(run, name)) : null;

    public bool Has(string run, string name) => File.Exists(PathOf(run, name));

    private string PathOf(string run, string name) =>
        Path.Combine(_directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes($"{run}\n{name}"))}.json");

    /// <inheritdoc cref="Find"/>
    public static SiteResult Read(string path)
    {
        try
        {
            SiteResult kept = JsonSerializer.Deserialize(DurableFile.ReadAllBytes(path), Json.SiteResult)
                ?? throw new JsonException();
            return kept with { Time = File.GetLastWriteTimeUtc(path) };
        }
        catch (JsonException)
        {
            throw new MalformedInputException(path, "this result file is damaged. Delete the file.");
        }
    }
}
