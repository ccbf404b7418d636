using FedActors.Network.Joining;

namespace FedActors.Cli.Joining;

/// <summary>The commands that need both the certificate authority and a running seed node.</summary>
internal static class AuthorityCommands
{
    private const int DaysMin = 60, DaysMax = 800;

    private static readonly Option<string?> Authority = Options.Text("--ca", "DIR",
        "The certificate authority's directory. Default: ca. Without another kit, kits/operator beside it is used.");

    public static Command BuildRevoke()
    {
        var name = new Argument<string>("NAME") { Description = "The kit's name, or the name in an open invitation." };
        Option<string?> reason = Options.Text("--reason", "TEXT", "The reason, which is recorded in the authority's index.");
        var command = new DocumentedCommand("revoke", "Revoke a kit at all seed nodes and sites, or withdraw an invitation.",
            "fedactors revoke berlin") { name, reason };
        return Connected(command, (parsed, authority, _, registrar) =>
        {
            string who = parsed.GetValue(name)!;
            (Invitation? open, IReadOnlyList<IssuedCertificate> issued) = (registrar.Find(who), authority.Read().Of(who));

            // Repeating the command only publishes again, because the first attempt may have reached no seed node.
            if (issued.Any(each => each.RevokedAt is null) || (issued is [] && open is null))
            {
                authority.Revoke(who, parsed.GetValue(reason) ?? "no reason given");
            }

            if (open is not null)
            {
                registrar.WithdrawAsync(open, default).GetAwaiter().GetResult();
                Console.Out.WriteLine($"The invitation of {who} is withdrawn.");
            }

            if (open is null || issued is not [])
            {
                Publish(registrar, null, $"{who} is revoked, with all renewals.");
                ErrorLine.Warn(
                    issued is not [{ Role: PeerRole.Seed }, ..] ? [] : [$"the confirmation of {who} itself proves nothing. "
                    + "Unless another seed node is listed above, repeat this command with --seed and its address."]);
            }

            if (issued is [{ Role: PeerRole.Node }, ..])
            {
                Console.Out.WriteLine($"If {who} has been in masked runs and has not consented to its absence, each other site's "
                    + $"steward must approve runs without it: {CommandText.Of("site", "approve", "--without", who)}");
            }
        });
    }

    public static Command BuildPublish()
    {
        Option<int?> days = Options.Count("--days", "How far to sign in advance. Default: the last choice, or 400.");
        Option<bool> restored = Options.Flag("--restored", "The authority was restored from a backup: first take over the "
            + "revocations that the seed nodes have.");
        var command = new DocumentedCommand("publish", "Sign renewals in advance, and have the seed nodes relay them with the "
            + "roots and revocation lists.", "fedactors provision publish --ca ca --kit kits/olga") { days, restored };
        return Connected(command, (parsed, authority, seeds, registrar) =>
        {
            if (parsed.GetValue(days) is < DaysMin or > DaysMax)
            {
                throw new UsageException($"--days is {parsed.GetValue(days)}; allowed: {DaysMin} to {DaysMax}.");
            }

            if (parsed.GetValue(restored))
            {
                TrustUpdate known = seeds.FetchAsync(null, default).GetAwaiter().GetResult();
                authority.Recover(known.Bulletin
                    ?? throw new UsageException("--restored has nothing to take over, because nothing was published yet."),
                    known.Revocations);
            }

            Publication sent = Publish(registrar, parsed.GetValue(days), "Published.");
            foreach (IssuedCertificate last in authority.Read().Certificates.GroupBy(each => each.Name)
                .Select(member => member.Last()).Where(last => last.RevokedAt is null))
            {
                Renewal[]? renewals = sent.Renewals.GetValueOrDefault(KeyDigest.Of(Convert.FromBase64String(last.PublicKey)));
                Console.Out.WriteLine(renewals is null
                    ? $"{last.Name} is not renewed: its certificate has expired, lasts under 30 days or has a revoked key. "
                        + "To keep this kit, use `fedactors provision renew`."
                    : $"{last.Name} is renewed until {renewals.LastOrDefault()?.NotAfter ?? last.NotAfter:yyyy-MM-dd}.");
            }
        });
    }

    private static Publication Publish(Registrar registrar, int? days, string done)
    {
        (Publication sent, List<string> confirmed) = registrar.PublishAsync(days, default).GetAwaiter().GetResult();
        Console.Out.WriteLine($"{done} In force at {string.Join(", ", confirmed)}; other seed nodes follow within seconds, and "
            + "running nodes within a minute.");
        return sent;
    }

    public static LocalFederation Around(CertificateAuthority authority) =>
        new(Path.GetFullPath(Path.Combine(authority.Directory, "..")));

    public static DocumentedCommand Connected(
        DocumentedCommand command, Action<ParseResult, CertificateAuthority, RelayClient, Registrar> action)
    {
        command.Add([Authority, .. KitOptions.Chosen]);
        return command.Does(parsed =>
        {
            var authority = CertificateAuthority.Open(parsed.GetValue(Authority) ?? "ca", ProvisionCommand.Passphrase());
            ErrorLine.Warn(authority.Warnings());
            string beside = Around(authority).OperatorKit;
            using var connection = KitOptions.Open(parsed, defaultKit: Directory.Exists(beside) ? beside : null);
            action(parsed, authority, connection.Relay,
                new Registrar(authority, connection.Relay, text => ErrorLine.Warn([text])));
        });
    }
}
