namespace FedActors.Seed.Regions;

/// <summary>The kit with which a region joins its parent federation as one site.</summary>
internal static class UpstreamKit
{
    /// <summary>Loads the kit.</summary>
    /// <returns>Null if this federation is not a region.</returns>
    /// <exception cref="MalformedInputException">The kit is missing or has the wrong role.</exception>
    public static SiteKit? Open(SeedOptions options)
    {
        if (options.Upstream is not [var above, ..])
        {
            return null;
        }

        string place = options.UpstreamKit;
        if (!File.Exists(Path.Combine(place, SiteKit.CertificateFile)))
        {
            throw new MalformedInputException(place, $"seed-node.upstream is {above}, but there is no kit for that federation. "
                + "Ask the parent federation's operator to issue one (`fedactors provision issue --ca ca --role node --name "
                + $"NAME-OF-THE-REGION --seed {above} --to upstream`), and copy the resulting directory to this path.");
        }

        SiteKit kit = SiteKit.Load(place);
        return kit.Identity.Role == PeerRole.Node ? kit : throw new MalformedInputException(place,
            $"this kit belongs to {kit.Identity} in '{kit.Identity.Federation}'. A region joins its parent federation as a "
            + "node: ask the parent's operator for a kit with --role node.");
    }
}
