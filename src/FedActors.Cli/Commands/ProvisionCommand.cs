using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors provision</c>: manages a federation's certificate authority. <see cref="KitCommands"/> manages the members'
/// certificates.
/// </summary>
internal static class ProvisionCommand
{
    public static readonly Option<string> Authority = Options.Required("--ca", "DIR", "The certificate authority's directory.");

    public static Command Build(Command publish) => new DocumentedCommand("provision",
        "Manage a federation's certificate authority and its "
        + "kits, for deployment on several machines.",
        "fedactors provision init ca --federation hospitals",
        "fedactors provision issue --ca ca --role node --name hospital-a --seed https://seed-1.example.org:7443 --to kits/hospital-a")
    {
        BuildInit(), KitCommands.BuildIssue(), KitCommands.BuildRequest(), KitCommands.BuildRenew(), KitCommands.BuildRevoke(), BuildRotate(), BuildRetireRoot(), BuildList(),
        publish,
    };

    /// <summary>Opens the certificate authority named by <c>--ca</c> and prints its warnings.</summary>
    public static CertificateAuthority Open(ParseResult parsed)
    {
        CertificateAuthority authority = CertificateAuthority.Open(parsed.GetValue(Authority)!, Passphrase());
        ErrorLine.Warn(authority.Warnings());
        return authority;
    }

    public static TimeSpan Days(int? days, TimeSpan usual) => days is { } number ? TimeSpan.FromDays(number) : usual;

    /// <summary>
    /// The passphrase for the certificate authority's keys. It is read from an environment variable, because command lines are
    /// visible to every user of the machine.
    /// </summary>
    public static string? Passphrase() => Environment.GetEnvironmentVariable(CertificateAuthority.PassphraseVariable);

    private static DocumentedCommand BuildInit()
    {
        var directory = new Argument<string>("DIR") { Description = "A new directory for the certificate authority. Keep it on "
            + "a machine that is not a seed node, and keep a backup." };
        Option<string> federation = Options.Required("--federation", "NAME", "The federation's name: a-z, 0-9 and hyphen, at most 63 characters.");
        Option<int?> days = Options.Count("--days", "The root certificate's lifetime in days. Default: 3650.");
        return new DocumentedCommand("init", "Create a federation's certificate authority. If "
            + $"{CertificateAuthority.PassphraseVariable} is set, the key is encrypted with that passphrase.",
            "fedactors provision init ca --federation hospitals")
        {
            directory, federation, days, Options.Json,
        }.Does(parsed =>
        {
            string place = parsed.GetValue(directory)!;
            OutputPlace.RequireDirectory("DIR", place);
            CertificateAuthority authority = CertificateAuthority.Init(place, parsed.GetValue(federation)!, Days(parsed.GetValue(days), CertificateAuthority.DefaultRootLifetime), Passphrase());
            (string name, IssuedRoot root) = (authority.Read().Federation, authority.Read().Current);
            Answer(parsed, authority,
                $"The certificate authority of '{name}' is in {place}; its root certificate is valid until {root.NotAfter:u}.",
                $"{root.KeyFile} is secret{(string.IsNullOrEmpty(Passphrase()) ? "" : " and encrypted with the passphrase")}: "
                + "anyone who has it can issue certificates. Keep a backup of the whole directory.",
                "Next, issue a seed node's kit: "
                + $"{CommandText.Of("provision", "issue", "--ca", place, "--role", "seed", "--name", "seed-1", "--host", "localhost", "--to", "kits/seed-1")}");
        });
    }

    private static DocumentedCommand BuildRotate()
    {
        Option<int?> days = Options.Count("--days", "The new root certificate's lifetime in days. Default: 3650.");
        return new DocumentedCommand("rotate", "Start replacing the root certificate: a new root signs all new certificates, "
            + "and the old root remains trusted until you run `fedactors provision "
            + "retire-root`.", "fedactors provision rotate --ca ca")
        {
            Authority, days, Options.Json,
        }.Does(parsed =>
        {
            CertificateAuthority authority = Open(parsed);
            IssuedRoot root = authority.Rotate(Days(parsed.GetValue(days), CertificateAuthority.DefaultRootLifetime));
            Answer(parsed, authority,
                $"Root {root.Number} is now the signing root and is valid until {root.NotAfter:u}; the old root remains trusted.",
                $"1. {CopyRoots(authority)}. Do this before you renew any kit.",
                "2. Renew every kit: fedactors provision renew",
                $"3. Then: {CommandText.Of("provision", "retire-root", "--ca", authority.Directory)}, and copy both files again.",
                "Instead of copying and renewing: run `fedactors provision publish` now, and again after retire-root.");
        });
    }

    private static DocumentedCommand BuildRetireRoot()
    {
        Option<bool> force = Options.Flag("--force", "Retire the old root even if it signed certificates that kits still "
            + "use; those kits are locked out. Use this option if the old root's key was stolen.");
        return new DocumentedCommand("retire-root", "Finish a root rotation: stop trusting the old root and delete its "
            + "key.", "fedactors provision retire-root --ca ca")
        {
            Authority, force, Options.Json,
        }.Does(parsed =>
        {
            CertificateAuthority authority = Open(parsed);
            IssuedRoot root = authority.RetireRoot(parsed.GetValue(force));
            Answer(parsed, authority, $"Root {root.Number} is no longer trusted; its key has been deleted.",
                $"{CopyRoots(authority)}. Until then, kits still trust the old root.",
                "`fedactors provision publish` delivers both files without copying.");
        });
    }

    private static DocumentedCommand BuildList()
    {
        Option<bool> all = Options.Flag("--all", "List every certificate. Default: the newest for each name.");
        return new DocumentedCommand("list", "List the issued certificates with their expiry dates and "
            + "revocations.", "fedactors provision list --ca ca") { Authority, all, Options.Json }.Does(parsed =>
        {
            CertificateAuthority authority = Open(parsed);
            AuthorityIndex index = authority.Read();
            Answer(parsed, authority, [.. index.Trusted.Select(root =>
                $"{index.Federation}: root {root.Number} "
                + $"{(root.Number == index.Current.Number ? "signs new certificates" : "is trusted until it is retired")}, "
                + $"valid until {root.NotAfter:u}")]);
            if (!parsed.WantsJson)
            {
                PrintCertificates(parsed.GetValue(all) ? index.Certificates : index.Newest(DateTimeOffset.UtcNow));
            }
        });
    }

    private static void PrintCertificates(IEnumerable<IssuedCertificate> shown)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var table = new FittedTable(("name", 0), ("role", 1), ("number", 1), ("state", 0), ("expires", 0), ("days left", 2), ("root", 3), ("hosts", 5), ("serial", 4));
        foreach (IssuedCertificate each in shown.OrderBy(each => each.Role).ThenBy(each => each.Number).ThenBy(each => each.Name, StringComparer.Ordinal))
        {
            string state = each.StateAt(now);
            table.Add(each.Name, JsonAnswer.Word(each.Role), each.Number is { } number ? $"{number}" : "-", state, $"{each.NotAfter:yyyy-MM-dd}",
                state == "valid" ? $"{(int)(each.NotAfter - now).TotalDays}" : "-", $"{each.Root}", each.Hosts.Count == 0 ? "-" : string.Join(' ', each.Hosts), each.Serial);
        }

        table.WriteOr("No certificate has been issued yet.");
    }

    private static string CopyRoots(CertificateAuthority authority) =>
        $"Copy {Path.Combine(authority.Directory, TrustAnchors.RootsFile)} into every kit, and {TrustAnchors.RevocationsFile} "
        + "from the same directory into the seed nodes' kits";

    private static void Answer(ParseResult parsed, CertificateAuthority authority, params string[] lines) => JsonAnswer.Print(parsed, () =>
    {
        AuthorityIndex index = authority.Read();
        return new JsonObject
        {
            ["directory"] = authority.Directory,
            ["federation"] = index.Federation,
            ["revocationList"] = index.RevocationNumber,
            ["roots"] = JsonAnswer.List(index.Roots, root => new JsonObject
            {
                ["number"] = root.Number,
                ["state"] = root.RetiredAt is not null ? "retired" : root.Number == index.Current.Number ? "signs" : "trusted",
                ["notBefore"] = root.NotBefore,
                ["notAfter"] = root.NotAfter,
            }),
            ["certificates"] = JsonAnswer.List(index.Certificates, certificate => new JsonObject().Certificate(certificate)),
        };
    }, lines);
}
