using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text.Json;

namespace Shared;

/// <summary>A temporary copy of the files that a real release has written; see tests/Releases/record.</summary>
internal sealed class ReleasedFiles : IDisposable
{
    /// <summary>The name of the run that the seed node's store holds.</summary>
    public const string Run = "unfinished";

    private static readonly string Archives = System.IO.Path.Combine(AppContext.BaseDirectory, "Releases");

    public ReleasedFiles(string release)
    {
        using var archive = new GZipStream(
            File.OpenRead(System.IO.Path.Combine(Archives, $"{release}.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, Path, overwriteFiles: false);
    }

    public static IEnumerable<string> All =>
        Directory.GetFiles(Archives, "*.tar.gz").Select(file => System.IO.Path.GetFileName(file)[..^".tar.gz".Length]).Order();

    public string Path { get; } = Directory.CreateTempSubdirectory("fedactors-released-").FullName;

    /// <summary>The date at which to check the certificates, because they expire.</summary>
    public DateTimeOffset RecordedAt => DateTimeOffset.Parse(File.ReadAllText(this["recorded-at.txt"]), CultureInfo.InvariantCulture);

    /// <summary>What the release's own <c>verify --json</c> found in the seed node's store.</summary>
    public JsonElement Audit => JsonElement.Parse(File.ReadAllText(this["store.json"]));

    public string this[string relative] => System.IO.Path.Combine(Path, relative);

    /// <summary>Returns the given release and all later ones.</summary>
    public static IEnumerable<string> Since(string first) => All.Where(release => Version.Parse(release) >= Version.Parse(first));

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
