namespace FedActors.Network.Identity;

internal static class KitTexts
{
    /// <summary>
    /// Returns a kit's configuration file. It is complete if the run file is known; otherwise a comment explains what to add.
    /// </summary>
    /// <param name="run">The run file's path relative to the kit; null if there is none.</param>
    public static string Configuration(IssuedKit kit, KitSettings settings, string? run)
    {
        string seeds = $"[{string.Join(", ", settings.Seeds.Select(Quoted))}]";
        string include = run is null ? "" : $"include required({Quoted(run)})\n\n";
        string advertise = settings.Advertise is { } address ? $"  advertise = {Quoted(address)}\n" : "";
        string head = $"# {PeerUrn.Word(kit.Entry.Role)} {kit.Entry.Name} of the federation {kit.Federation}; paths are "
            + "relative to this file.\n";
        return kit.Entry.Role switch
        {
            PeerRole.Seed => $$"""
                {{head}}# Every setting: hocon/seed.conf. {{(include.Length > 0 ? "The run is described by:" : "Operators start runs with `fedactors start`.")}}
                {{include}}seed-node {
                  kit = "."
                  listen = {{Quoted(settings.Listen ?? "0.0.0.0:7443")}}
                {{advertise}}{{(settings.Store is null ? "  # For one seed node. For several: postgres://USER@HOST:PORT/DATABASE\n" : "")}}  store = {{Quoted(settings.Store ?? "sqlite:store")}}
                  seeds = {{seeds}}
                }

                """,
            PeerRole.Node => $$"""
                {{head}}# Every setting: hocon/node.conf. {{(include.Length > 0 ? "The data and the model are described by:" : "Describe this site's data and the run's model here, or include a file that does: include \"data.conf\"")}}
                {{include}}node {
                  kit = "."
                  seeds = {{seeds}}
                  state = "state"
                }
                {{(settings.Partition is { } partition ? $"\n# A trial: part {partition.Part} of {partition.Parts} of the data.\ndata.centres = {partition.Parts}\nnode.centre = {partition.Part - 1}\n" : "")}}
                """,
            _ => $$"""
                {{head}}operator {
                  kit = "."
                  seeds = {{seeds}}
                }

                """,
        };
    }

    /// <summary>
    /// Returns a kit's README, which explains the kit's files, which of them are secret, how to start the process, and when the
    /// kit expires.
    /// </summary>
    public static string Readme(IssuedKit kit)
    {
        IssuedCertificate entry = kit.Entry;
        string word = PeerUrn.Word(entry.Role), number = entry.Number is { } value ? $" (number {value})" : "";
        string key = kit.Key is not null
            ? "The private key. SECRET: anyone who has it can act as this site. Keep it readable only by its owner (chmod "
                + "600), and transfer it in person or encrypted."
            : "The private key. SECRET. It is not included in this kit: copy it here from the directory in which it was "
                + "created (`fedactors provision request`, or an earlier kit).";
        string start = PeerUrn.IsPerson(entry.Role)
            ? "  fedactors status --config operator.conf"
            : $"  fedactors {word} --config {word}.conf";
        string renewal = kit.RenewedUntil is { } end
            ? $"It renews itself until {end:yyyy-MM-dd} from {Publication.FileName}, which is not secret, and after that"
            : "It renews itself";
        return $"""
            FedActors: {word} {entry.Name}{number} of the federation {kit.Federation}

            This kit holds that identity. Use it on one machine only: if two processes use it, the newer replaces the older.

            {SiteKit.CertificateFile,-12} The certificate that identifies the kit's holder. Not secret.
            {SiteKit.KeyFile,-12} {key}
            {TrustAnchors.RootsFile,-12} The trusted root certificates. Not secret, but accept a new one only from your operator.
            {TrustAnchors.RevocationsFile,-12} The certificates that the operator has revoked. {(entry.Role == PeerRole.Seed ? "Copy the new file here after every revocation" : "Copy the new file here if a seed node's certificate is revoked")}; no restart is needed.
            {KitDirectory.ConfigurationFile(entry.Role),-12} The settings. Read it before the first start.

            Start:
            {start}

            The certificate is valid from {entry.NotBefore:u} to {entry.NotAfter:u}, serial {entry.Serial}.
            {renewal} if the operator has published renewals (`fedactors provision publish`).
            Otherwise, ask your operator to renew it (`fedactors provision renew --name {entry.Name}`)
            and copy the new {SiteKit.CertificateFile} and {TrustAnchors.RootsFile} here:
            they take effect within a second, without a restart. If the key may be compromised, report it immediately: the operator
            revokes the certificate (`fedactors revoke {entry.Name}`), and the seed nodes refuse it within seconds.

            """;
    }

    // Quotes a string for HOCON, which accepts JSON string syntax.
    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
