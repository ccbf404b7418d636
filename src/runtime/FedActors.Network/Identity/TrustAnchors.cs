using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// This process's trust store: the roots in ca.pem and the revocations in revoked.crl. Files that are damaged, forged or older
/// than the current ones are ignored. Thread-safe.
/// </summary>
internal sealed class TrustAnchors
{
    public const string RootsFile = "ca.pem";
    public const string RevocationsFile = "revoked.crl";

    private readonly string _directory;
    private readonly bool _needsRevocations;
    private readonly SeenLists _seen;
    private readonly WatchedFiles<Known> _files;
    private volatile string? _problemAtStart;

    private TrustAnchors(string directory, bool needsRevocations, TimeProvider time)
    {
        (_directory, _needsRevocations, _seen) = (directory, needsRevocations, SeenLists.Read(directory));
        _files = new WatchedFiles<Known>(directory, time, Take, (RootsFile, true), (RevocationsFile, needsRevocations));
    }

    public TrustBundle Bundle => _files.Current.Bundle;

    public IReadOnlyList<X509Certificate2> Roots => _files.Current.Bundle.Roots;

    /// <summary>The reason why the files on disk could not be loaded; null if they are in use.</summary>
    public string? Problem => _files.Problem ?? _problemAtStart;

    /// <summary>
    /// The reason why the newest revocation list's number could not be saved, or null if it was saved. Without the saved
    /// number, a rollback to an older list would go undetected after a restart.
    /// </summary>
    public string? Forgetfulness => _seen.Trouble;

    /// <summary>Reads the files of a kit.</summary>
    /// <param name="needsRevocations">
    /// Whether every root must have a revocation list. True for seed nodes, which control admission.
    /// </param>
    /// <param name="time">The clock that determines when to check for changed files; the system clock by default.</param>
    /// <exception cref="MalformedInputException">
    /// A file is missing, damaged or forged. The message names the file and the fix.
    /// </exception>
    public static TrustAnchors Load(string directory, bool needsRevocations, TimeProvider? time = null) => new(directory, needsRevocations, time ?? TimeProvider.System);

    /// <summary>
    /// Validates a certificate at the given time. It is called for every request, and periodically for open sessions.
    /// </summary>
    /// <param name="expected">The required role; null to accept any.</param>
    public CertificateVerdict Check(X509Certificate2 certificate, PeerRole? expected, DateTimeOffset now) => _files.Current.Examine(certificate).Judge(expected, now);

    /// <summary>
    /// Examines a certificate given as bytes. Returns null unless the bytes are exactly one DER certificate within the message
    /// size limit.
    /// </summary>
    public ExaminedCertificate? Examine(ReadOnlySpan<byte> der) => der.Length is 0 or > WireLimits.CertificateBytesMax ? null : _files.Current.Examine(der);

    /// <summary>Returns the name in a certificate that was valid at the given time and is not revoked; otherwise null.</summary>
    public string? VerifySigner(byte[]? certificate, DateTimeOffset at) =>
        Examine(certificate)?.Judge(null, at) is { IsTrusted: true, Identity.Name: var name } ? name : null;

    /// <summary>Returns the node for which the authority has issued a certificate, whatever its dates; otherwise null.</summary>
    public (string Name, bool IsRevoked)? IdentifyNode(byte[] certificate)
    {
        try
        {
            return Examine(certificate)?.Judge(null, DateTimeOffset.UnixEpoch) is
            {
                Reason: not (CertificateVerdict.Untrusted or Reasons.WrongFederation), Identity: { Role: PeerRole.Node } node,
            } verdict ? (node.Name, verdict.Reason == Reasons.CertificateRevoked) : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns a clause that explains why a TLS handshake must be rejected (untrusted signer, wrong purpose or weak key), or
    /// null if it may proceed. The validity period, revocation and role are checked later by <see cref="Check"/>, so that the
    /// peer can be sent the reason.
    /// </summary>
    public string? ChainFault(X509Certificate2? certificate, bool forServer) =>
        certificate is null ? "the peer presented no certificate" : _files.Current.Examine(certificate).HandshakeFault(forServer);

    public bool IsRevoked(string serial) => Bundle.IsRevoked(serial);

    /// <summary>Checks for changed files immediately.</summary>
    public void LookNow() => _files.LookNow();

    /// <inheritdoc cref="WatchedFiles{T}.Substitute"/>
    public void Substitute(string file, string text) => _files.Substitute(file, text);

    private Known Take(string?[] texts, Known? present)
    {
        try
        {
            Known next = Accept(texts, present);
            _problemAtStart = null;
            return next;
        }
        catch (MalformedInputException error) when (present is null && FromCopy(texts[0]!) is { } kept)
        {
            // A restart changes nothing: the lists that were in force stay in force.
            _problemAtStart = $"{error.Message} List {kept.Number} stays in force.";
            return new Known(kept);
        }
    }

    private TrustBundle? FromCopy(string roots)
    {
        try
        {
            var bundle = TrustBundle.Parse(RootsFile, roots, SeenLists.CopyFile, _seen.ReadCopy() ?? "", coversAll: true);
            _seen.RequireNotOlder(bundle, SeenLists.CopyFile);
            return bundle;
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private Known Accept(string?[] texts, Known? present)
    {
        string lists = Path.Combine(_directory, RevocationsFile);
        var next = TrustBundle.Parse(Path.Combine(_directory, RootsFile), texts[0]!, lists, texts[1], _needsRevocations);
        if (present?.Bundle.IsSameAs(next) == true)
        {
            return present;
        }

        if (present?.Bundle.Lists.Keys.Any(root => !next.Lists.ContainsKey(root) && next.Roots.Any(trusted => trusted.Thumbprint == root)) == true)
        {
            throw new MalformedInputException(lists, "the file is missing; the previous revocation list stays in force. Copy "
                + "revoked.crl from the authority.");
        }

        _seen.RequireNotOlder(next, lists);
        _seen.Remember(next);
        return new Known(next);
    }

    /// <summary>The current trust bundle and the cached results of validating certificates against it.</summary>
    private sealed record Known(TrustBundle Bundle)
    {
        // Only certificates signed by a root are cached, so outsiders cannot fill the cache.
        private const int RememberedMax = 65_536;

        private readonly ConcurrentDictionary<Sha256Digest, ExaminedCertificate> _examined = new();
        private int _count;

        public ExaminedCertificate Examine(X509Certificate2 certificate)
        {
            Sha256Digest key = Sha256Digest.Of(certificate.RawDataMemory.Span);
            return _examined.GetValueOrDefault(key) ?? Examine(certificate, key);
        }

        /// <summary>
        /// Accepts only exact DER. The .NET loader would also accept surrounding text, but each certificate must have a single
        /// encoding.
        /// </summary>
        public ExaminedCertificate? Examine(ReadOnlySpan<byte> der)
        {
            var key = Sha256Digest.Of(der);
            if (_examined.TryGetValue(key, out ExaminedCertificate? known))
            {
                return known;
            }

            using X509Certificate2 loaded = X509CertificateLoader.LoadCertificate(der);
            return loaded.RawDataMemory.Span.SequenceEqual(der) ? Examine(loaded, key) : null;
        }

        private ExaminedCertificate Examine(X509Certificate2 certificate, Sha256Digest key)
        {
            var examined = new ExaminedCertificate(certificate, Bundle);
            if (examined.HasTrustedChain && _examined.TryAdd(key, examined) && Interlocked.Increment(ref _count) > RememberedMax)
            {
                // Clear the whole cache. Re-examining a certificate takes a millisecond, whereas LRU tracking would slow every
                // request.
                _examined.Clear();
                Interlocked.Exchange(ref _count, 0);
            }

            return examined;
        }
    }

    /// <summary>
    /// Returns the policy for the chain that TLS builds before <see cref="ChainFault"/> decides. The default policy would sort
    /// the system's roots in every handshake, and could download issuers that the peer's certificate names.
    /// </summary>
    public static X509ChainPolicy HandshakePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };
}
