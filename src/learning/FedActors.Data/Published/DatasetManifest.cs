namespace FedActors.Data.Published;

/// <summary>The address and expected contents of a published data set.</summary>
/// <param name="BaseAddress">The base URL to which the file names are appended. It ends with a slash.</param>
internal sealed record DatasetManifest(string Name, Uri BaseAddress, IReadOnlyList<DatasetFile> Files)
{
    /// <summary>Fashion-MNIST (H. Xiao, K. Rasul, R. Vollgraf, 2017; MIT licence) at its official address.</summary>
    public static DatasetManifest FashionMnist { get; } = new(
        "fashion-mnist",
        new Uri("http://fashion-mnist.s3-website.eu-central-1.amazonaws.com/"),
        [
            Idx("train-images-idx3-ubyte.gz", 47_040_016, "c59f468a2f672dc815687fe0f83887768d799fd8a3f3276145d20f83aa44d888"),
            Idx("train-labels-idx1-ubyte.gz", 60_008, "bad3541b69d912435c50bb6ba87bec294ff4f6a2e1246121d8633921760443d9"),
            Idx("t10k-images-idx3-ubyte.gz", 7_840_016, "5b4141f0afbad91edebe8549f8fcffe087ea10ca49f1dbef5c9a5cd8815ce37b"),
            Idx("t10k-labels-idx1-ubyte.gz", 10_008, "0402a96d92fd2663957122ceb108a494c5af83dab82d92729df917d7dec38c34"),
        ]);

    /// <summary>
    /// Returns a copy of the manifest that points to a mirror, or null if the mirror's address is not an HTTP or HTTPS URL.
    /// </summary>
    /// <remarks>No request sends a login, and messages quote the address, so the login is left out.</remarks>
    public DatasetManifest? At(string mirror) =>
        LoginAddress.ParseWeb(mirror.EndsWith('/') ? mirror : $"{mirror}/") is { } address
            ? this with { BaseAddress = new UriBuilder(address) { UserName = "", Password = "" }.Uri } : null;

    private static DatasetFile Idx(string name, long length, string digest) => new(name, length, Sha256Digest.Parse(digest));
}

/// <summary>One file of a published data set.</summary>
/// <param name="Name">The file's name on the server and on disk. The file may be compressed with gzip.</param>
/// <param name="ContentLength">The length of the uncompressed contents, in bytes.</param>
/// <param name="ContentDigest">
/// The SHA-256 digest of the uncompressed contents, which does not change if a mirror recompresses the file.
/// </param>
internal sealed record DatasetFile(string Name, long ContentLength, Sha256Digest ContentDigest);

/// <summary>Finds data sets that are already on this machine.</summary>
internal static class DatasetLocation
{
    /// <summary>The environment variable that names the directory of the data sets, or of a single data set.</summary>
    public const string Variable = "FEDACTORS_DATA";

    /// <summary>
    /// Returns the first of these directories that exists: NAME under the directory that the environment variable names; that
    /// directory itself; and <c>data/NAME</c> or <c>shared/data/NAME</c> in the current directory or a parent. Returns null if
    /// none exists.
    /// </summary>
    /// <param name="name">A directory name such as <c>fashion-mnist</c>.</param>
    public static string? Find(string name) => Find(name, Environment.GetEnvironmentVariable(Variable), Environment.CurrentDirectory);

    internal static string? Find(string name, string? variable, string start) => Candidates(name, variable, start).FirstOrDefault(Directory.Exists);

    private static IEnumerable<string> Candidates(string name, string? variable, string start)
    {
        if (!string.IsNullOrWhiteSpace(variable))
        {
            yield return Path.Combine(variable, name);
            yield return variable;
        }

        for (DirectoryInfo? directory = new(start); directory is not null; directory = directory.Parent)
        {
            yield return Path.Combine(directory.FullName, "data", name);
            yield return Path.Combine(directory.FullName, "shared", "data", name);
        }
    }
}
