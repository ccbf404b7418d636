namespace FedActors.Sites.Records;

/// <summary>
/// The results that stay at a site, one file for each run and name. The node writes them, and commands and the page read them.
/// </summary>
/// <param name="state">The node's state directory.</param>
internal sealed class SiteResults(string state)
{
    private readonly string _directory = Path.Combine(state, "results");

    /// <summary>Replaces the run's earlier result of that name.</summary>
    /// <returns>False if the same result was there already.</returns>
    public bool Keep(string run, AnalysisResult result)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(new SiteResult(run, result), SiteResultJson.Default.SiteResult);
        string path = Path.Combine(
            _directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes($"{run}\n{result.Name ?? result.Title}"))}.json");
        if (File.Exists(path) && File.ReadAllBytes(path).AsSpan().SequenceEqual(json))
        {
            return false;
        }

        Directory.CreateDirectory(_directory);
        DurableFile.Replace(path, file => file.Write(json));
        return true;
    }

    /// <summary>Oldest first.</summary>
    /// <exception cref="MalformedInputException">A file is damaged.</exception>
    public IReadOnlyList<SiteResult> All() => !Directory.Exists(_directory) ? []
        : [.. Directory.GetFiles(_directory, "*.json").Select(Read).OrderBy(each => each.Time)];

    private static SiteResult Read(string path)
    {
        try
        {
            SiteResult kept = JsonSerializer.Deserialize(File.ReadAllBytes(path), SiteResultJson.Default.SiteResult)
                ?? throw new JsonException();
            return kept with { Time = File.GetLastWriteTimeUtc(path) };
        }
        catch (JsonException)
        {
            throw new MalformedInputException(path, "this result of the site is damaged. Delete the file.");
        }
    }
}

/// <summary>A result that has not left the site.</summary>
internal sealed record SiteResult(string Run, AnalysisResult Result)
{
    /// <summary>When it was stored.</summary>
    public DateTimeOffset? Time { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(SiteResult))]
internal sealed partial class SiteResultJson : JsonSerializerContext;
