using System.Numerics;

namespace FedActors.Network.Identity;

/// <summary>
/// Records, in a file in the kit, the highest revocation list number seen for each root. This prevents someone from reinstating
/// revoked certificates by restoring an older list while the process is down.
/// </summary>
internal sealed class SeenLists
{
    /// <summary>The file's name. Each line has a root's thumbprint and a list number.</summary>
    public const string FileName = "revoked.seen";

    /// <summary>A copy of the newest lists, which stays in force if the kit's own file is replaced with a worse one.</summary>
    public const string CopyFile = "revoked.kept";

    // New roots are added only at roll-overs, which are years apart, so this limit is ample.
    private const int RootsMax = 64;

    private readonly string _path;
    private readonly Dictionary<string, BigInteger> _numbers;

    private SeenLists(string path, Dictionary<string, BigInteger> numbers) => (_path, _numbers) = (path, numbers);

    /// <summary>The reason why the latest revocation list number could not be saved; null if it was saved.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Reads the saved revocation list numbers. The file does not exist the first time the process starts.</summary>
    /// <exception cref="MalformedInputException">The file is unreadable or damaged.</exception>
    public static SeenLists Read(string directory)
    {
        string path = Path.Combine(directory, FileName);
        var numbers = new Dictionary<string, BigInteger>(StringComparer.Ordinal);
        try
        {
            foreach (string line in File.Exists(path) ? File.ReadAllLines(path) : [])
            {
                string[] words = line.Split(' ');
                if (words.Length != 2 || !BigInteger.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out BigInteger number) || numbers.Count == RootsMax)
                {
                    throw new MalformedInputException(path, "the file is damaged: each line must have a root's thumbprint and "
                        + $"the number of its last revocation list. Copy the newest {TrustAnchors.RevocationsFile} from the "
                        + "authority, then delete this file.");
                }

                numbers[words[0]] = number;
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"the file cannot be read: {error.Message}");
        }

        return new SeenLists(path, numbers);
    }

    /// <summary>Returns the copy of the newest lists, or null if there is none.</summary>
    public string? ReadCopy() => KitFiles.Read(Path.GetDirectoryName(_path)!, CopyFile);

    /// <summary>Throws if any revocation list is older than a list that was previously in effect.</summary>
    public void RequireNotOlder(TrustBundle bundle, string file)
    {
        foreach ((string root, RevocationList list) in bundle.Lists)
        {
            if (_numbers.TryGetValue(root, out BigInteger seen) && list.Number < seen)
            {
                throw new MalformedInputException(file,
                    $"revocation list {list.Number} is older than list {seen}, which was in force here before. Copy the newest "
                    + $"{TrustAnchors.RevocationsFile} from the authority. Delete {FileName} in the same directory only if the "
                    + "authority itself was restored from an older backup.");
            }
        }
    }

    /// <summary>
    /// Records the current list numbers. If the kit is not writable, the failure is reported but does not stop the process.
    /// </summary>
    public void Remember(TrustBundle bundle)
    {
        bool isNews = false;
        foreach ((string root, RevocationList list) in bundle.Lists)
        {
            isNews |= !_numbers.TryGetValue(root, out BigInteger seen) || seen < list.Number;
            _numbers[root] = list.Number;
        }

        try
        {
            // The first list revokes nothing, and no list is older, so a new kit needs no copy.
            if (bundle.Number > 1 && ReadCopy() != bundle.ListsPem)
            {
                SecretFile.WritePublic(Path.Combine(Path.GetDirectoryName(_path)!, CopyFile), bundle.ListsPem, isDurable: true);
            }

            if (isNews)
            {
                SecretFile.WritePublic(_path, string.Concat(_numbers.TakeLast(RootsMax)
                    .Select(pair => $"{pair.Key} {pair.Value.ToString(CultureInfo.InvariantCulture)}\n")), isDurable: true);
                Trouble = null;
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Trouble = $"{_path} cannot be written ({error.Message}), so an outdated revocation list would not be detected at "
                + "the next start.";
        }
    }
}
