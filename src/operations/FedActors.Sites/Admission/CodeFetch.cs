namespace FedActors.Sites.Admission;

/// <summary>Gets a run's code from the site's cache or the seed nodes. Only verified archives enter the cache.</summary>
/// <param name="path">Where this lane keeps its download.</param>
internal sealed class CodeFetch(SiteContext site, string path, Action<Sha256Digest, string> download)
{
    // A declined run is reviewed again and again, and must not cost a download each time.
    private (Sha256Digest Digest, MalformedInputException Error)? _refused;
    private (Sha256Digest Digest, RequirementCheck Found)? _checked;

    /// <exception cref="MalformedInputException">The archive is invalid, too large or has another digest.</exception>
    /// <exception cref="IOException">It cannot be downloaded or stored now.</exception>
    public CodeArchive Get(Sha256Digest digest)
    {
        if (_refused?.Digest == digest)
        {
            throw _refused.Value.Error;
        }

        if (site.Code.Find($"{digest}") is { } cached)
        {
            return cached;
        }

        CodeArchive code = Download(digest);
        lock (site.Code)
        {
            site.Code.Add(code, [.. site.Approvals.Current().Select(request => request.Code?.Digest).OfType<string>()],
                site.Approvals.ApprovedCode());
        }

        return code;
    }

    /// <summary>Checks the requirements until they are met. A check starts Python, and an approval repeats the review.</summary>
    public RequirementCheck Check(CodeArchive code, IReadOnlyList<string> pythons, bool acceptsOtherVersions)
    {
        RequirementCheck found = _checked is { Found.IsMet: true } known && known.Digest == code.Digest
            && (acceptsOtherVersions || known.Found.OtherVersions is [])
            ? known.Found : CodeRequirements.Check(code, pythons, acceptsOtherVersions);
        _checked = (code.Digest, found);
        return found;
    }

    /// <summary>Lets the next run, or a resumed one, try again.</summary>
    public void Forget() => (_refused, _checked) = (null, null);

    private CodeArchive Download(Sha256Digest digest)
    {
        string file = Path.Combine(Directory.CreateDirectory(path).FullName, "code.tar");
        try
        {
            download(digest, file);
            return CodeArchive.Open(file, digest);
        }
        catch (MalformedInputException error)
        {
            _refused = (digest, error);
            throw;
        }
        finally
        {
            Directory.Delete(path, recursive: true);
        }
    }
}
