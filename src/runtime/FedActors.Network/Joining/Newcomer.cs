using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Joining;

/// <summary>The invited member's side of joining. The private key is created in the kit and never leaves it.</summary>
internal sealed class Newcomer(Invitation invitation, string directory, RelayClient seeds, TrustBulletin bulletin)
{
    /// <summary>The number of certified and invited sites, if the authority has reported it with the certificate.</summary>
    public int? Sites { get; private set; }

    /// <summary>Checks the authority's fingerprint, and creates a key unless an interrupted attempt has left one.</summary>
    public static async Task<Newcomer> BeginAsync(
        Invitation invitation, string directory, SeedProxy? proxy, TimeProvider time, CancellationToken stop,
        Action<string>? waiting = null)
    {
        KitDirectory.RequireFree(directory);
        var seeds = new RelayClient(invitation.Addresses, proxy, time) { Waiting = waiting };
        TrustBulletin? bulletin = (await seeds.FetchAsync(null, stop)).Bulletin;
        seeds = seeds with { Roots = invitation.RootsIn(bulletin) };
        if (!Directory.Exists(directory))
        {
            SecretFile.CreatePrivateFolder(directory);
        }

        if (!File.Exists(Path.Combine(directory, SigningRequest.FileName)))
        {
            SigningRequest.Make(directory, invitation.Name);
        }

        return new Newcomer(invitation, directory, seeds, bulletin!);
    }

    /// <summary>Sends the request. If the authority has answered, writes the kit and returns true.</summary>
    public async Task<bool> AskAsync(CancellationToken stop)
    {
        string request = await File.ReadAllTextAsync(Path.Combine(directory, SigningRequest.FileName), stop);
        string key = await File.ReadAllTextAsync(Path.Combine(directory, SiteKit.KeyFile), stop);
        KitDirectory.RequireRoom(directory, request);
        if (await seeds.JoinAsync(invitation.RequestFor(request), stop) is not { Certificate: { } pem } answer)
        {
            return false;
        }

        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
        CertificateVerdict verdict =
            new ExaminedCertificate(certificate, seeds.Roots!).Judge(invitation.Role, seeds.Time.GetUtcNow());
        if (!verdict.IsTrusted || verdict.Identity!.Name != invitation.Name || !PrivateKeys.IsKeyOf(key, certificate.PublicKey))
        {
            throw new MalformedInputException("the relayed certificate",
                verdict.IsTrusted ? "it is for another name or key. Tell the operator." : verdict.Sentence);
        }

        var entry = new IssuedCertificate
        {
            Serial = certificate.SerialNumber, Role = invitation.Role, Name = invitation.Name,
            Number = verdict.Identity.Client?.Value,
            NotBefore = certificate.NotBefore, NotAfter = certificate.NotAfter, Thumbprint = "", PublicKey = "", Root = 0,
        };
        var kit = new IssuedKit(verdict.Identity.Federation, entry,
            $"{certificate.ExportCertificatePem()}\n", key, bulletin.Roots, bulletin.Revocations);
        KitDirectory.Create(directory, kit, new KitSettings { Seeds = seeds.Seeds });
        Sites = answer.Sites;
        return true;
    }
}
