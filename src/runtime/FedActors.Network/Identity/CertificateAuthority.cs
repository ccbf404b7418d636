using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// A federation's certificate authority, stored in a directory that the operator should keep away from the seed nodes. Each
/// operation locks the directory and reads the current files. The index is written first and the other files are derived from
/// it, so a crash leaves a consistent state.
/// </summary>
internal sealed partial class CertificateAuthority
{
    public const string PassphraseVariable = "FEDACTORS_CA_PASSPHRASE";

    public static readonly TimeSpan DefaultRootLifetime = TimeSpan.FromDays(3650);

    private static readonly TimeSpan RootLifetimeMin = TimeSpan.FromDays(1), RootLifetimeMax = TimeSpan.FromDays(36_500);

    private const int TrustedRootsMax = 2;

    private readonly string? _passphrase;
    private readonly TimeProvider _time;

    private CertificateAuthority(string directory, string? passphrase, TimeProvider? time)
    {
        Directory = directory;
        _passphrase = string.IsNullOrEmpty(passphrase) ? null : passphrase;
        _time = time ?? TimeProvider.System;
    }

    public string Directory { get; }

    // The current time in whole seconds, which is the resolution of certificate timestamps.
    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeSeconds(_time.GetUtcNow().ToUnixTimeSeconds());

    /// <summary>Creates a certificate authority.</summary>
    /// <param name="passphrase">Encrypts the key. If null, the key is stored unencrypted and readable only by its owner.</param>
    /// <exception cref="ArgumentException">The directory is in use, or the name or lifetime is invalid.</exception>
    public static CertificateAuthority Init(string directory, string federation, TimeSpan lifetime, string? passphrase = null, TimeProvider? time = null)
    {
        SiteNames.Require("--federation", federation);
        RequireRootLifetime(lifetime);
        var authority = new CertificateAuthority(directory, passphrase, time);
        RequireEmpty(directory);
        SecretFile.CreatePrivateFolder(directory);
        using AuthorityLock held = AuthorityLock.Take(directory);
        RequireEmpty(directory);
        var index = new AuthorityIndex { Federation = federation, RevocationNumber = 1, Roots = [authority.NewRoot(federation, 1, lifetime)], Certificates = [] };
        authority.Save(index);
        return authority;
    }

    public static CertificateAuthority Open(string directory, string? passphrase = null, TimeProvider? time = null)
    {
        FileOwner.RequireNotForeign(directory);
        var authority = new CertificateAuthority(directory, passphrase, time);
        authority.Read();
        return authority;
    }

    public AuthorityIndex Read() => AuthorityIndex.Read(Directory);

    /// <summary>Issues a certificate.</summary>
    /// <exception cref="ArgumentException">The certificate request is invalid.</exception>
    /// <exception cref="MalformedInputException">The authority or the signing request is damaged, or the passphrase is wrong.</exception>
    public IssuedKit Issue(IssueOrder order) => Issue([order])[0];

    /// <summary>Issues several certificates atomically. If any request is refused, no certificate is issued.</summary>
    /// <inheritdoc cref="Issue(IssueOrder)"/>
    public IReadOnlyList<IssuedKit> Issue(IReadOnlyList<IssueOrder> orders) =>
        Sign(orders, order => order.SignsAhead, (index, order) => (IssueRules.Accept(index, order, Now),
            order.SigningRequest is { } request ? (SigningRequest.Read(request), null) : NewKey()));

    /// <summary>
    /// Renews a member's certificate with the same name, number and hosts. The key is reused unless a new one is requested.
    /// </summary>
    /// <inheritdoc cref="Issue(IssueOrder)"/>
    public IssuedKit Renew(RenewOrder order) => Sign([order], renewal => renewal.SignsAhead, (index, renewal) =>
    {
        (MemberTerms terms, IssuedCertificate earlier) = IssueRules.Renew(index, renewal.Name, renewal.Lifetime, Now);
        return (terms, renewal.SigningRequest is { } request ? (SigningRequest.Read(request), null)
            : renewal.WantsNewKey ? NewKey()
            : (PublicKey.CreateFromSubjectPublicKeyInfo(Convert.FromBase64String(earlier.PublicKey), out _), null));
    })[0];

    /// <summary>
    /// Revokes all certificates with the given name, or the certificate with the given serial number, and writes new revocation
    /// lists.
    /// </summary>
    /// <returns>The revoked certificates, without the renewals that had not begun.</returns>
    /// <exception cref="ArgumentException">No certificate has that name or serial number, or it is already revoked.</exception>
    public IReadOnlyList<IssuedCertificate> Revoke(string nameOrSerial, string reason)
    {
        using AuthorityLock held = AuthorityLock.Take(Directory);
        AuthorityIndex index = ReadWhole();
        IReadOnlyList<IssuedCertificate> meant = index.Of(nameOrSerial) is { Count: > 0 } named ? named
            : [.. index.Certificates.Where(certificate => certificate.Serial.Equals(nameOrSerial, StringComparison.OrdinalIgnoreCase))];
        if (meant.Count == 0)
        {
            throw new ArgumentException(IssueRules.Unknown(index, nameOrSerial));
        }

        // Renewals that were signed in advance would bring a revoked key back.
        meant = [.. meant.Union(
            index.Certificates.Where(each => each.Advance is not null && each.PublicKey == meant[0].PublicKey))];
        if (meant.All(certificate => certificate.RevokedAt is not null))
        {
            throw new ArgumentException($"'{meant[^1].Name}' was already revoked at {meant[^1].RevokedAt:u} "
                + $"({meant[^1].RevocationReason}). Copy {TrustAnchors.RevocationsFile} to the seed nodes if they still accept "
                + "the certificate.");
        }

        DateTimeOffset now = Now;
        var revoked = meant.Where(certificate => certificate.RevokedAt is null)
            .Select(certificate => certificate with { RevokedAt = now, RevocationReason = reason }).ToDictionary(certificate => certificate.Serial);
        Save(index with
        {
            RevocationNumber = index.RevocationNumber + 1,
            Certificates = [.. index.Certificates.Select(certificate => revoked.GetValueOrDefault(certificate.Serial, certificate))],
        });
        return [.. revoked.Values.Where(certificate => certificate.HasBegun(now))];
    }

    /// <summary>Begins a roll-over: a new root signs from now on, and the old one stays trusted until it is retired.</summary>
    /// <exception cref="ArgumentException">A roll-over is already in progress.</exception>
    public IssuedRoot Rotate(TimeSpan lifetime)
    {
        RequireRootLifetime(lifetime);
        using AuthorityLock held = AuthorityLock.Take(Directory);
        AuthorityIndex index = ReadWhole();
        if (index.Trusted.Count() >= TrustedRootsMax)
        {
            throw new ArgumentException("a root rotation is in progress: roots "
                + $"{InvariantText.Join(" and ", index.Trusted.Select(root => root.Number))} are trusted. Finish it first with "
                + "`fedactors provision retire-root`.");
        }

        // Verify the passphrase against the old key, because the new key is encrypted with the same passphrase.
        using X509Certificate2 old = OpenRoot(index, mayBeExpired: true);
        IssuedRoot root = NewRoot(index.Federation, index.Roots.Max(root => root.Number) + 1, lifetime);
        root = root with { Voucher = TrustBulletin.Vouch(old, root.Certificate) };
        Save(index with { Roots = [root, .. index.Roots], RevocationNumber = index.RevocationNumber + 1 });
        return root;
    }

    /// <summary>Finishes a roll-over: the old root is no longer trusted, and its key is deleted.</summary>
    /// <param name="isForced">
    /// Retires the root even if certificates that it signed are still valid, for example because its key was lost or stolen.
    /// </param>
    /// <exception cref="ArgumentException">No roll-over is in progress, or members still depend on the old root.</exception>
    public IssuedRoot RetireRoot(bool isForced)
    {
        using AuthorityLock held = AuthorityLock.Take(Directory);
        AuthorityIndex index = ReadWhole();
        IssuedRoot old = index.Trusted.Last();
        if (old.Number == index.Current.Number)
        {
            throw new ArgumentException("the only trusted root certificate cannot be retired. First add a new one with "
                + "`fedactors provision rotate`.");
        }

        string[] dependent = [.. index.Newest(Now)
            .Where(certificate => certificate.Root == old.Number && certificate.IsInForce(Now)).Select(certificate => certificate.Name).Order(StringComparer.Ordinal)];
        if (dependent.Length > 0 && !isForced)
        {
            throw new ArgumentException($"the newest certificates of {string.Join(", ", dependent)} are signed by root "
                + $"{old.Number}, which is to be retired. Renew them with `fedactors provision renew` first, or pass --force to "
                + "invalidate them. `fedactors provision publish` renews all of them within a day.");
        }

        old = old with { RetiredAt = Now };
        Save(index with { Roots = [.. index.Roots.Select(root => root.Number == old.Number ? old : root)], RevocationNumber = index.RevocationNumber + 1 });
        File.Delete(Path.Combine(Directory, old.KeyFile));
        return old;
    }

    /// <summary>Returns warnings for the operator: keys that other users can read, and a root that expires soon.</summary>
    public IReadOnlyList<string> Warnings()
    {
        AuthorityIndex index = Read();
        var warnings = index.Trusted.Select(root => SecretFile.Exposure(Path.Combine(Directory, root.KeyFile))).OfType<string>().ToList();
        if (index.Current.NotAfter - Now < SiteKit.RootWarning)
        {
            warnings.Add($"Root {index.Current.Number} {(index.Current.NotAfter < Now ? "expired" : "expires")} at "
                + $"{index.Current.NotAfter:u}, and no certificate is valid after that time. Begin a root rotation with "
                + "`fedactors provision rotate`.");
        }

        return warnings;
    }

    private static void RequireEmpty(string directory)
    {
        if (File.Exists(directory))
        {
            throw new ArgumentException($"{directory} is a file; specify a directory for the authority.");
        }

        if (File.Exists(Path.Combine(directory, AuthorityIndex.FileName)))
        {
            throw new ArgumentException($"{directory} already holds the certificate authority of "
                + $"'{AuthorityIndex.Read(directory).Federation}'. Specify a new directory, or use `fedactors provision rotate` "
                + "to give that authority a new root.");
        }

        if (System.IO.Directory.Exists(directory) && System.IO.Directory.EnumerateFileSystemEntries(directory).FirstOrDefault(entry => Path.GetFileName(entry) != AuthorityLock.FileName) is { } entry)
        {
            throw new ArgumentException($"{directory} is not empty (it contains {Path.GetFileName(entry)}). Specify a new or "
                + "empty directory for the authority.");
        }
    }

    private static void RequireRootLifetime(TimeSpan lifetime)
    {
        if (lifetime < RootLifetimeMin || lifetime > RootLifetimeMax)
        {
            throw new ArgumentException($"the root's lifetime is {lifetime.TotalDays:0.###} days; allowed: "
                + $"{RootLifetimeMin.TotalDays} to {RootLifetimeMax.TotalDays}.");
        }
    }

    private IssuedRoot NewRoot(string federation, int number, TimeSpan lifetime)
    {
        using ECDsa key = PrivateKeys.New();
        (DateTimeOffset notBefore, DateTimeOffset notAfter) = (Now - IssueRules.ClockSlack, Now + lifetime);
        using X509Certificate2 certificate = CertificateMaker.Root(federation, number, key, notBefore, notAfter);
        string file = AuthorityKeys.FileOf(number);
        AuthorityKeys.Write(Path.Combine(Directory, file), key, _passphrase);
        return new IssuedRoot { Number = number, KeyFile = file, Certificate = $"{certificate.ExportCertificatePem()}\n", NotBefore = notBefore, NotAfter = notAfter };
    }

    private X509Certificate2 OpenRoot(AuthorityIndex index, bool mayBeExpired = false)
    {
        IssuedRoot current = index.Current;
        DateTimeOffset now = Now;
        if (now < current.NotBefore)
        {
            throw new MalformedInputException(Directory, $"the authority was created at {current.NotBefore:u} or later, but "
                + $"this machine's clock says {now:u}. Correct the clock.");
        }

        if (now >= current.NotAfter && !mayBeExpired)
        {
            throw new MalformedInputException(Directory, $"root {current.Number} expired at {current.NotAfter:u} (this "
                + $"machine's clock says {now:u}). Create a new one with `fedactors provision rotate`.");
        }

        return AuthorityKeys.Open(Directory, current, _passphrase);
    }

    /// <summary>
    /// Generates a key pair and returns the public key and the PEM-encoded private key. Not used for sites that generate their
    /// own key.
    /// </summary>
    private static (PublicKey Public, string? Whole) NewKey()
    {
        using ECDsa key = PrivateKeys.New();
        return (new PublicKey(key), PrivateKeys.Pem(key));
    }

    private IReadOnlyList<IssuedKit> Sign<TOrder>(IReadOnlyList<TOrder> orders, Func<TOrder, bool> signsAhead,
        Func<AuthorityIndex, TOrder, (MemberTerms Terms, (PublicKey Public, string? Whole) Key)> accept)
    {
        using AuthorityLock held = AuthorityLock.Take(Directory);
        AuthorityIndex index = ReadWhole();
        using X509Certificate2 root = OpenRoot(index);
        var made = new List<(IssuedCertificate Entry, string Certificate, string? Key, Renewal[] Renewals, bool Revokes)>();
        foreach (TOrder order in orders)
        {
            (MemberTerms terms, (PublicKey key, string? whole)) = accept(index, order);
            string publicKey = Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());
            IssueRules.RequireOwnKey(index, terms.Name, publicKey);

            // A short certificate cannot take back the renewals that its key already has, so the kit states them.
            bool isRenewed = signsAhead(order) && (terms.NotAfter - terms.NotBefore >= IssueOrder.DefaultLifetime
                || index.Of(terms.Name).Any(each => each.PublicKey == publicKey && each.Advance is not null
                    && each.IsInForce(Now)));
            using X509Certificate2 certificate =
                CertificateMaker.Member(root, key, terms with { RenewedUntil = isRenewed ? Horizon(index) : null });
            var entry = new IssuedCertificate
            {
                Serial = certificate.SerialNumber, Role = terms.Role, Name = terms.Name, Number = terms.Number, Hosts = terms.Hosts, NotBefore = terms.NotBefore,
                NotAfter = terms.NotAfter, Thumbprint = certificate.Thumbprint, PublicKey = publicKey, Root = index.Current.Number,
            };
            long list = index.RevocationNumber;
            index = WithoutRenewalsOfOtherKeys(index with { Certificates = [.. index.Certificates, entry] }, entry);
            List<IssuedCertificate> added = [];
            Renewal[] renewals = isRenewed ? RenewalsOf(index, root, [.. index.Of(entry.Name)], Now, added) ?? [] : [];
            index = added is [] ? index : index with { Certificates = [.. index.Certificates, .. added] };
            made.Add((entry, $"{certificate.ExportCertificatePem()}\n", whole, renewals, index.RevocationNumber > list));
        }

        Save(index);
        (string roots, string revocations) = (AuthorityFiles.Roots(index), File.ReadAllText(Path.Combine(Directory, TrustAnchors.RevocationsFile)));
        return [.. made.Select(kit => new IssuedKit(index.Federation, kit.Entry, kit.Certificate, kit.Key, roots, revocations)
        {
            Carried = kit.Renewals is [] ? null
                : new Publication(BulletinOf(index, root), new() { [KeyIdOf(kit.Entry)] = kit.Renewals }),
            RevokesEarlierKey = kit.Revokes,
        })];
    }

    /// <summary>Reads the index and repairs any derived files that a crash left outdated.</summary>
    private AuthorityIndex ReadWhole()
    {
        AuthorityIndex index = Read();
        AuthorityFiles.Repair(Directory, index, _passphrase, Now);
        return index;
    }

    private void Save(AuthorityIndex index) => AuthorityFiles.Save(Directory, index, _passphrase, Now);
}
