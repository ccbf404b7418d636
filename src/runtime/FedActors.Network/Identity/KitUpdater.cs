using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>Verifies roots, lists and renewals from any source, and installs the newest in a kit. Thread-safe.</summary>
internal sealed class KitUpdater
{
    private const int WarningsMax = 100;

    private readonly Lock _gate = new();
    private readonly HashSet<(DateTime Day, string Text)> _warned = [];
    private readonly TimeProvider _time;
    private readonly Action<string, bool> _report;
    private readonly KitPublication _carried;
    private (string Signature, string? Offered, string Serial)? _applied;

    /// <param name="report">Receives each change and each warning (true). A warning is repeated once a day.</param>
    public KitUpdater(SiteKit kit, TimeProvider time, Action<string, bool> report) =>
        (Kit, _time, _report, _carried) = (kit, time, report, new KitPublication(kit, Warn));

    public SiteKit Kit { get; }

    public string KeyId => KeyDigest.Of(Kit.Certificate);

    /// <inheritdoc cref="KitPublication.Read"/>
    public Publication? ReadCarried()
    {
        lock (_gate)
        {
            return _carried.Read();
        }
    }

    /// <summary>Installs what needs no seed node: incoming files, and a due renewal that the kit carries.</summary>
    public void ApplyLocal()
    {
        lock (_gate)
        {
            if (Kit.Incoming.Install(isStart: false))
            {
                Kit.LookNow();
            }

            while (Kit.Incoming.Notes.TryDequeue(out string? note))
            {
                _report(note, false);
            }

            DateTimeOffset now = _time.GetUtcNow();
            if (Kit.Certificate.NotAfter.ToUniversalTime() - now <= CertificateAuthority.Overlap
                && Renewal.Due(_carried.Own(), now) is { } due && due.NotAfter > Kit.Certificate.NotAfter.ToUniversalTime()
                && !Kit.Anchors.IsRevoked(Kit.Identity.SerialNumber))
            {
                Attempt(() => Exclusively(() => Renew(due.Certificate, Kit.Anchors.Bundle)));
            }

            if (Kit.Problem is { } problem)
            {
                Warn(problem);
            }
        }
    }

    /// <returns>Null, or the reason why the update is not in force, which is also reported.</returns>
    public string? Apply(TrustUpdate update)
    {
        lock (_gate)
        {
            string? failure = Attempt(() =>
            {
                if (update.Bulletin is { } bulletin
                    && _applied != (bulletin.Signature, update.Certificate, Kit.Identity.SerialNumber))
                {
                    Install(bulletin, update.Certificate);
                    _applied = (bulletin.Signature, update.Certificate, Kit.Identity.SerialNumber);
                }
            });
            if (update.Revocations is { } lists && update.RevocationList > (long)Kit.Anchors.Bundle.Number)
            {
                failure = Attempt(() => InstallLists("the relayed revocation lists", lists)) ?? failure;
            }

            Kit.RenewedUntil = new[] { update.RenewedUntil, _carried.Own().LastOrDefault()?.NotAfter }.Max();
            if (Kit.RenewalWarning(_time.GetUtcNow()) is { } warning)
            {
                Warn(warning);
            }

            return failure;
        }
    }

    /// <summary>Installs revocation lists if they are later than the kit's. They are signed, so anybody may send them.</summary>
    /// <exception cref="MalformedInputException">The lists are damaged or forged, or lack a revocation.</exception>
    public void InstallLists(string source, string lists) => Exclusively(() =>
    {
        if (Kit.Anchors.Bundle.WithLater(source, lists) is { } next)
        {
            Write(TrustAnchors.RevocationsFile, next.ListsPem);
            _report($"installed revocation list {next.Number}", false);
        }
    });

    public void Warn(string text)
    {
        lock (_gate)
        {
            DateTime today = _time.GetUtcNow().Date;
            _warned.RemoveWhere(each => each.Day != today);
            if (_warned.Count < WarningsMax && _warned.Add((today, text)))
            {
                _report(text, true);
            }
        }
    }

    private string? Attempt(Action change)
    {
        try
        {
            change();
            return null;
        }
        catch (Exception error)
            when (error is MalformedInputException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            Warn($"The kit {Kit.Directory} could not be updated: {error.Message}");
            return error.Message;
        }
    }

    /// <summary>A node and its steward's commands share one kit.</summary>
    private void Exclusively(Action change)
    {
        lock (_gate)
        {
            using FileStream? held = KitFiles.Lock(Kit.Directory);
            Kit.LookNow();
            change();
        }
    }

    private void Install(TrustBulletin bulletin, string? offered)
    {
        TrustBundle next = bulletin.Parse();
        if (offered is not null || !next.IsSameAs(Kit.Anchors.Bundle))
        {
            Exclusively(() => Install(bulletin, next, Kit.Anchors.Bundle, offered));
        }
    }

    private void Install(TrustBulletin bulletin, TrustBundle next, TrustBundle present, string? offered)
    {
        // A bulletin is older than the kit if the kit was issued, or a list was copied, after the last publication.
        bool isNews = !TrustBulletin.IsOlder(next, present) && !next.IsSameAs(present);
        if (isNews)
        {
            // Keep retired roots until the certificate is replaced, so that the kit can be loaded after a crash at any point.
            bulletin.Verify(present.Roots[0]);
            X509Certificate2[] retired = [.. present.Roots.Where(root => !next.Lists.ContainsKey(root.Thumbprint))];
            Write(TrustAnchors.RevocationsFile, bulletin.Revocations + present.ListsOf(retired));
            Write(TrustAnchors.RootsFile, bulletin.Roots + string.Concat(retired.Select(PemOf)));
        }

        Renew(offered, isNews ? next : present);
        if (isNews)
        {
            if (!new ExaminedCertificate(Kit.Certificate, next).HasTrustedChain)
            {
                throw new MalformedInputException(SiteKit.CertificateFile, "its root was retired, and no renewal is published.");
            }

            Write(TrustAnchors.RootsFile, bulletin.Roots);
            Write(TrustAnchors.RevocationsFile, bulletin.Revocations);
            _report($"installed the authority's roots and revocation list {next.Number}", false);
        }
    }

    private void Renew(string? offered, TrustBundle bundle)
    {
        using X509Certificate2? next = offered is null ? null : X509Certificate2.CreateFromPem(offered);
        (bool, DateTime) Rank(X509Certificate2 each) => (each.Issuer == bundle.Roots[0].Subject, each.NotAfter);
        if (next is null || Rank(next).CompareTo(Rank(Kit.Certificate)) <= 0)
        {
            return;
        }

        CertificateVerdict verdict = new ExaminedCertificate(next, bundle).Judge(Kit.Identity.Role, _time.GetUtcNow());
        if (!verdict.IsTrusted || verdict.Identity != Kit.Identity with { SerialNumber = next.SerialNumber }
            || KeyDigest.Of(next) != KeyId)
        {
            throw new MalformedInputException("the renewal",
                verdict.IsTrusted ? "it is for another name or key." : verdict.Sentence);
        }

        Write(SiteKit.CertificateFile, PemOf(next));
        _report($"renewed the certificate of {Kit.Identity} until {next.NotAfter.ToUniversalTime():u}", false);
    }

    private static string PemOf(X509Certificate2 certificate) => $"{certificate.ExportCertificatePem()}\n";

    private void Write(string file, string text)
    {
        if (Kit.Replace(file, text) is { } failure)
        {
            Warn($"The new {file} is in force, but only until this process ends, because it cannot be written to "
                + $"{Kit.Directory}: {failure} Make the kit writable, or replace its files yourself.");
        }
    }
}
