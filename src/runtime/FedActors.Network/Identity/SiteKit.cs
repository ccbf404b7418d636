using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// A kit: the directory with a member's certificate, private key and trusted roots. Renewed files take effect within a second,
/// and the old files stay in use until the new ones are consistent with each other. Thread-safe.
/// </summary>
internal sealed class SiteKit
{
    public const string CertificateFile = "site.pem";
    public const string KeyFile = "site.key";

    // A published renewal is installed ten days before expiry, so only a kit without one warns.
    public static readonly TimeSpan ExpiryWarning = TimeSpan.FromDays(7);

    /// <summary>A root rotation takes days, and must reach members that are rarely on.</summary>
    public static readonly TimeSpan RootWarning = TimeSpan.FromDays(90);

    private readonly TimeProvider _time;
    private readonly WatchedFiles<Held> _files;
    private TrustAnchors? _anchors;
    private long _renewedUntilTicks;

    private SiteKit(string directory, TimeProvider time)
    {
        (Directory, _time, Incoming) = (directory, time, new IncomingFiles(directory));
        Incoming.Install(isStart: true);
        _files = new WatchedFiles<Held>(directory, time, Take, (CertificateFile, true), (KeyFile, true));
    }

    public string Directory { get; }

    public TrustAnchors Anchors => _anchors!;

    public IncomingFiles Incoming { get; }

    /// <summary>When the last of the trusted roots expires.</summary>
    public DateTimeOffset RootEnd => Anchors.Roots.Max(root => root.NotAfter.ToUniversalTime());

    /// <summary>The end of the last signed renewal that <see cref="KitUpdater"/> has found; null if it has found none.</summary>
    public DateTimeOffset? RenewedUntil
    {
        get => Interlocked.Read(ref _renewedUntilTicks) is > 0 and var ticks ? new DateTimeOffset(ticks, TimeSpan.Zero) : null;
        set => Interlocked.Exchange(ref _renewedUntilTicks, value?.UtcTicks ?? 0);
    }

    /// <summary>This process's identity. Renewing the certificate changes only the serial number.</summary>
    public PeerIdentity Identity => _files.Current.Identity;

    /// <summary>
    /// The current certificate with its private key, for Kestrel, HttpClient and SslStream. Read it for each handshake.
    /// </summary>
    public X509Certificate2 Certificate => _files.Current.Certificate;

    /// <summary>The current certificate's context for SslStream, cached so that TLS sessions can be resumed.</summary>
    public SslStreamCertificateContext TlsContext => _files.Current.TlsContext;

    /// <summary>The reason why changed kit files have not been loaded; null if the current files are in use.</summary>
    public string? Problem => _files.Problem ?? Anchors.Problem ?? Incoming.Problem;

    /// <summary>Opens a kit.</summary>
    /// <param name="time">The clock that determines when to check for changed files; the system clock by default.</param>
    /// <exception cref="MalformedInputException">
    /// A file is missing or damaged, or the files do not match. The message names the file and the fix.
    /// </exception>
    public static SiteKit Load(string directory, TimeProvider? time = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        return new SiteKit(directory, time ?? TimeProvider.System);
    }

    /// <summary>
    /// Returns the reason why the certificate is currently invalid (expired, revoked or not yet valid), or null if it is valid.
    /// </summary>
    public string? Validate(DateTimeOffset now) => Anchors.Check(Certificate, null, now) is { IsTrusted: false } verdict ? verdict.Sentence : null;

    /// <summary>
    /// Returns the warnings to log at startup and daily: a key that other users can read, or a certificate or root that has
    /// expired or expires soon.
    /// </summary>
    public IReadOnlyList<string> Warnings(DateTimeOffset now)
    {
        var warnings = new List<string>();
        if (SecretFile.Exposure(PathOf(KeyFile)) is { } exposure)
        {
            warnings.Add(exposure);
        }

        if (Validate(now) is { } flaw)
        {
            warnings.Add(flaw);
        }
        else if (new DateTimeOffset(Certificate.NotAfter.ToUniversalTime()) is var end && end - now < ExpiryWarning)
        {
            warnings.Add($"The certificate of {Identity} expires at {end:u}. Ask the operator to renew it with "
                + "`fedactors provision publish` or `fedactors provision renew`.");
        }

        if (RootEnd > now && RootEnd - now < RootWarning)
        {
            warnings.Add($"The root certificate of '{Identity.Federation}' expires at {RootEnd:u}, and every certificate with "
                + "it. The operator must run `fedactors provision rotate` and `fedactors provision publish`.");
        }

        return warnings;
    }

    /// <summary>Returns a warning if the signed renewals end soon, unless they end with the root.</summary>
    public string? RenewalWarning(DateTimeOffset now) =>
        RenewedUntil is { } end && end - now < IssueOrder.DefaultLifetime && end < RootEnd
            ? $"The renewals of {Identity} end at {end:u}. The operator must run `fedactors provision publish`." : null;

    /// <summary>Replaces the certificate, roots or lists. If the kit is read-only, only this process uses the text.</summary>
    /// <returns>The reason why the file cannot be written, or null.</returns>
    public string? Replace(string file, string text)
    {
        string? failure = null;
        try
        {
            SecretFile.WritePublic(PathOf(file), text, isDurable: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            failure = error.Message;
            Action<string, string> substitute = file == CertificateFile ? _files.Substitute : Anchors.Substitute;
            substitute(file, text);
        }

        LookNow();
        return failure;
    }

    /// <summary>Checks for changed files immediately.</summary>
    public void LookNow()
    {
        Anchors.LookNow();
        _files.LookNow();
    }

    private Held Take(string?[] texts, Held? present)
    {
        // Reload the roots first, because the new certificate may be signed by a root that was installed at the same time.
        _anchors?.LookNow();
        X509Certificate2 certificate = Open(texts[0]!, texts[1]!);
        if (present is not null && certificate.RawDataMemory.Span.SequenceEqual(present.Certificate.RawDataMemory.Span))
        {
            return present;
        }

        PeerIdentity identity = PeerIdentity.Read(certificate)
            ?? throw new MalformedInputException(PathOf(CertificateFile), "the certificate carries no FedActors identity. Use "
                + "a kit created by `fedactors provision issue`.");
        if (present?.Identity is { } own && identity with { SerialNumber = own.SerialNumber } != own)
        {
            throw new MalformedInputException(PathOf(CertificateFile),
                $"the new certificate does not belong to {own} in '{own.Federation}'; the old one stays in use. To change this "
                + "process's identity, restart it with the other kit.");
        }

        _anchors ??= TrustAnchors.Load(Directory, identity.Role == PeerRole.Seed, _time);
        // The old certificate is not disposed, because existing connections still use it.
        return _anchors.ChainFault(certificate, forServer: identity.Role == PeerRole.Seed) is not { } fault
            ? new Held(certificate, SslStreamCertificateContext.Create(certificate, null, offline: true), identity)
            : throw new MalformedInputException(PathOf(CertificateFile),
                $"the kit's own {TrustAnchors.RootsFile} does not trust its certificate: {fault}. The files come from different "
                + $"kits; copy one complete kit.");
    }

    private string PathOf(string name) => Path.Combine(Directory, name);

    private X509Certificate2 Open(string certificate, string key)
    {
        try
        {
            if (PemText.Blocks(certificate, "CERTIFICATE") is not [{ } block])
            {
                throw new FormatException("it contains several certificates; expected one");
            }

            X509CertificateLoader.LoadCertificate(block).Dispose();
            return Join(certificate, key);
        }
        catch (Exception error) when (error is FormatException or CryptographicException)
        {
            throw new MalformedInputException(PathOf(CertificateFile), "this is not a certificate: "
                + $"{error.Message.TrimEnd('.')}. Copy the kit again.");
        }
    }

    private X509Certificate2 Join(string certificate, string key)
    {
        string path = PathOf(KeyFile);
        try
        {
            PemText.Blocks(key, "PRIVATE KEY");
        }
        catch (FormatException error)
        {
            throw new MalformedInputException(path, $"this is not a private key: {error.Message}. Copy the kit again, or use "
                + "the key that `fedactors provision request` created.");
        }

        try
        {
            return PrivateKeys.Join(certificate, key);
        }
        catch (CryptographicException) when (!PrivateKeys.AreSupported())
        {
            throw new MalformedInputException(path, "this system cannot create or import elliptic-curve keys. Check its "
                + "cryptography policy, and that this account has a user profile.");
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new MalformedInputException(path,
                $"the key does not belong to the certificate in {CertificateFile}: the files come from different kits or were "
                + "changed. Copy one complete kit.");
        }
    }

    private sealed record Held(X509Certificate2 Certificate, SslStreamCertificateContext TlsContext, PeerIdentity Identity);
}
