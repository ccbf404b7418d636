namespace FedActors.Network.Identity;

/// <summary>
/// Installs what is newer from a kit's directory <c>incoming</c>, which is usually a link to a read-only secret. That directory
/// is never changed, so an installation that a crash interrupted is repeated at the next start. Thread-safe.
/// </summary>
internal sealed class IncomingFiles(string kit)
{
    public const string DirectoryName = "incoming";

    private readonly Lock _gate = new();
    private readonly string _source = Path.GetFullPath(Path.Combine(kit, DirectoryName));
    private KitFiles? _installed;
    private volatile string? _problem;

    /// <summary>The reason why an incoming file cannot be used; null if there is none.</summary>
    public string? Problem => _problem;

    /// <summary>The outcomes that have not been logged yet.</summary>
    public ConcurrentQueue<string> Notes { get; } = new();

    /// <param name="isStart">Whether the process is starting, and can therefore become another member.</param>
    /// <returns>Whether the kit may have changed.</returns>
    public bool Install(bool isStart)
    {
        lock (_gate)
        {
            try
            {
                KitFiles? offered = Directory.Exists(_source) ? KitFiles.Read(_source) : null;
                if (offered == _installed && _problem is null)
                {
                    return false;
                }

                (_problem, _installed) = (offered is null ? null : Install(offered, isStart), offered);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
            {
                _problem = $"The files in {_source} cannot be installed in {kit}: {error.Message}";
            }

            return true;
        }
    }

    private string? Install(KitFiles offered, bool isStart)
    {
        using FileStream? held = KitFiles.Lock(kit);
        KitFiles own = KitFiles.Read(kit);
        var merge = new KitMerge(_source, offered, isStart);
        KitFiles next = merge.Into(own, KitFiles.Read(kit, SeenLists.CopyFile));
        (string Name, string? Text)[] changed = [.. next.InOrder.Except(own.InOrder).Where(file => file.Text is not null)];
        foreach ((string name, string? text) in changed)
        {
            Action<string, string, bool> write = name == SiteKit.KeyFile ? SecretFile.WriteSecret : SecretFile.WritePublic;
            write(Path.Combine(kit, name), text!, true);
        }

        if (changed is not [])
        {
            Notes.Enqueue($"installed {string.Join(", ", changed.Select(file => file.Name))} from {_source}");
        }

        string[] older = [.. offered.InOrder.Except(next.InOrder).Where(file => file.Text is not null).Select(file => file.Name)];
        if (older is not [] && merge.Problem is null)
        {
            Notes.Enqueue($"kept {string.Join(", ", older)}, because {_source} has nothing newer");
        }

        return merge.Problem;
    }
}
