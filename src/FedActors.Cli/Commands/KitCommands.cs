using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>
/// The <c>fedactors provision</c> commands that manage the certificates of a federation's members: issue, request, renew and
/// revoke.
/// </summary>
internal static class KitCommands
{
    // A signing request is a few hundred bytes long. The limit avoids reading a huge file that was named by mistake.
    private const long RequestBytesMax = 1 << 20;

    private const string Roles = "node (or steward), seed, operator (or administrator), researcher, auditor";

    public static readonly Option<int?> Days = Options.Count("--days", "The certificate's lifetime in days. Default: 30. "
        + "A shorter certificate is not renewed, unless its key already has renewals.");

    public static PeerRole RoleOf(string word, string what = "--role") => word switch
    {
        "node" or "steward" => PeerRole.Node,
        "seed" => PeerRole.Seed,
        "operator" or "administrator" => PeerRole.Operator,
        "researcher" => PeerRole.Researcher,
        "auditor" => PeerRole.Auditor,
        _ => throw new UsageException($"{what} is '{word}'; allowed: {Roles}."),
    };

    public static Command BuildIssue()
    {
        Option<string> role = Options.Required("--role", "ROLE", $"The role of the kit's holder: {Roles}.");
        role.CompletionSources.Add("node", "seed", "operator", "researcher", "auditor");
        Option<string> name = Options.Required("--name", "NAME",
            "The kit's name: a-z, 0-9 and hyphen, at most 63 characters. A site's name may be in any script.");
        Option<string> to = Options.Required("--to", "DIR", "The kit directory: either a new directory, or the one in which "
            + "the signing request was created.");
        Option<string[]> hosts = Options.Several("--host", "HOST", "A host name or address at which nodes reach the seed "
            + "node."), seeds = Options.Several("--seed", "URL",
            "The https or wss address of a seed node. It is written to the kit's settings.");
        Option<int?> number = new("--number") { Description = "The number that identifies the node in the federation. Default: "
            + "the lowest unused number.", HelpName = "N" };
        Option<string?> csr = Options.Text("--csr", "FILE", "The site's certificate signing request. With this option, the "
            + "private key never leaves the site. Default: generate a key on this machine.");
        Option<string?> run = Options.Text("--run", "FILE", "A run file to include in the kit's settings, for testing on one "
            + "machine.");
        Option<string?> partition = Options.Text("--partition", "I/N", "For testing: the node trains on part I of N of the "
            + "run's data, for example 2/5.");
        Option<string?> store = Options.Text("--store", "STORE", "The seed node's store: sqlite:DIRECTORY, or "
            + "postgres://USER@HOST:PORT/DATABASE for several seed nodes. Default: a SQLite store in the kit.");
        Option<string?> listen = Options.Text("--listen", "ADDRESS", "The address and port that the seed node listens on. "
            + "Default: 0.0.0.0:7443.");
        Option<string?> advertise = Options.Text("--advertise", "URL", "The https or wss address that the seed node advertises. "
            + "Default: the first --host value with the --listen port.");
        return new DocumentedCommand("issue", "Issue a certificate and write the kit for a node, seed node or operator.",
            "fedactors provision issue --ca ca --role seed --name seed-1 --host seed-1.example.org --host 10.0.0.5 --to kits/seed-1",
            "fedactors provision issue --ca ca --role seed --name seed-2 --host seed-2.example.org --store postgres://fed@db.example.org/fed --listen [::]:7443 --to kits/seed-2",
            "fedactors provision issue --ca ca --role node --name hospital-a --seed https://seed-1.example.org:7443 --to kits/hospital-a",
            "fedactors provision issue --ca ca --role operator --name olga --seed https://seed-1.example.org:7443 --to kits/olga")
        {
            ProvisionCommand.Authority, role, name, to, hosts, seeds, number, csr, Days, run, partition, store, listen, advertise, Options.Json,
        }.Does(parsed =>
        {
            var order = new IssueOrder
            {
                Role = RoleOf(parsed.GetValue(role)!),
                Name = parsed.GetValue(name)!, Number = parsed.GetValue(number), Hosts = parsed.GetValue(hosts)!,
                Lifetime = ProvisionCommand.Days(parsed.GetValue(Days), IssueOrder.DefaultLifetime), SigningRequest = Request(parsed.GetValue(csr)),
                SignsAhead = true,
            };
            string? file = parsed.GetValue(run) is { } named ? ConfigurationFile.Require(named) : null;
            Issue(parsed, parsed.GetValue(to)!, order, new KitSettings
            {
                Seeds = [.. parsed.GetValue(seeds)!.Select(KitSettings.RequireSeed)],
                Partition = SeedSettings.Partition(parsed.GetValue(partition), order.Role),
                RunFile = file,
                CopiesRun = file is not null && SeedSettings.StandsAlone(file, order.Role),
                Store = SeedSettings.Store(parsed.GetValue(store), order.Role),
                Listen = SeedSettings.Listen(parsed.GetValue(listen), order.Role),
                Advertise = SeedSettings.Advertise(parsed.GetValue(advertise), order),
            });
        });
    }

    public static Command BuildRequest()
    {
        Option<string> name = Options.Required("--name", "NAME", "The site's name, as agreed with the operator.");
        Option<string> to = Options.Required("--to", "DIR", "The directory for the key and the request.");
        return new DocumentedCommand("request", "At a site: generate a private key and a signing request for the operator. The "
            + "key stays at the site.",
            "fedactors provision request --name hospital-a --to kits/hospital-a") { name, to }.Does(parsed =>
        {
            string place = parsed.GetValue(to)!;
            OutputPlace.RequireDirectory("--to", place);
            SigningRequest.Make(place, parsed.GetValue(name)!);
            Console.Out.WriteLine($"""
                {Path.Combine(place, SiteKit.KeyFile)} is the private key. Keep it secret and on this machine.
                Send {Path.Combine(place, SigningRequest.FileName)} to the operator, who runs: fedactors provision issue --csr {SigningRequest.FileName}
                Put the files that the operator returns into {place}.
                """);
        });
    }

    public static Command BuildRenew()
    {
        Option<string> name = Options.Required("--name", "NAME", "The kit's name.");
        Option<string> to = Options.Required("--to", "DIR", "The kit to renew in place, or a new directory for the renewed "
            + "files, which you then copy into the kit.");
        Option<string?> csr = Options.Text("--csr", "FILE", "A signing request for a new key that the site has generated. "
            + "Default: keep the current key.");
        Option<bool> newKey = Options.Flag("--new-key", "Generate a new key here and put it into the kit.");
        return new DocumentedCommand("renew", "Renew a kit's certificate, keeping its name and number. A running process "
            + "loads the new certificate without a restart.",
            "fedactors provision renew --ca ca --name hospital-a --to kits/hospital-a")
        {
            ProvisionCommand.Authority, name, to, csr, newKey, Days, Options.Json,
        }.Does(parsed =>
        {
            var order = new RenewOrder
            {
                Name = parsed.GetValue(name)!, WantsNewKey = parsed.GetValue(newKey), SigningRequest = Request(parsed.GetValue(csr)),
                Lifetime = ProvisionCommand.Days(parsed.GetValue(Days), IssueOrder.DefaultLifetime), SignsAhead = true,
            };
            if (order.WantsNewKey && order.SigningRequest is not null)
            {
                throw new UsageException("--new-key generates the key here, but --csr uses a key generated at the site. "
                    + "Specify only one of them.");
            }

            Renew(parsed, parsed.GetValue(to)!, order);
        });
    }

    public static Command BuildRevoke()
    {
        Option<string> name = Options.Required("--name", "NAME", "The kit whose certificates are revoked, or the serial "
            + "number of one certificate.");
        Option<string?> reason = Options.Text("--reason", "TEXT", "The reason, which is recorded in the certificate "
            + "authority's index.");
        return new DocumentedCommand("revoke", "Revoke a kit's certificates and write a new revocation list for the seed "
            + "nodes.", "fedactors provision revoke --ca ca --name hospital-a")
        {
            ProvisionCommand.Authority, name, reason, Options.Json,
        }.Does(parsed =>
        {
            CertificateAuthority authority = ProvisionCommand.Open(parsed);
            IReadOnlyList<IssuedCertificate> revoked = authority.Revoke(parsed.GetValue(name)!, parsed.GetValue(reason) ?? "no reason given");
            string list = Path.Combine(authority.Directory, TrustAnchors.RevocationsFile);
            JsonAnswer.Print(parsed, () => new JsonObject { ["list"] = list, ["revoked"] = JsonAnswer.List(revoked, certificate => new JsonObject().Certificate(certificate)) },
            [
                .. revoked.Select(certificate => $"Revoked: {Who(certificate)}, serial {certificate.Serial}, valid until "
                    + $"{certificate.NotAfter:u}."),
                $"Copy {list} into the kit of every seed node. The revocation takes effect within a second, even for open "
                + "sessions. Until the file is copied, the certificate is still accepted. `fedactors provision publish` "
                + "delivers it without copying.",
            ]);
        });
    }

    private static void Issue(ParseResult parsed, string to, IssueOrder order, KitSettings settings)
    {
        OutputPlace.RequireDirectory("--to", to);
        KitDirectory.RequireRoom(to, order.SigningRequest);
        IssuedKit kit = ProvisionCommand.Open(parsed).Issue(order);
        Write(() => KitDirectory.Create(to, kit, settings), to, kit);
        string file = KitDirectory.ConfigurationFile(kit.Entry.Role);
        string[] needs = [.. new[] { kit.Key is null ? $"the kit contains {SiteKit.KeyFile}" : null, settings.RunFile is null ?
            $"you have filled in {file}" : null }.OfType<string>()];
        Print(parsed, to, kit,
        [
            $"{Who(kit.Entry)} of '{kit.Federation}': kit in {to}, valid until {kit.Entry.NotAfter:u}.",
            Outlook(kit),
            kit.Key is null ? $"The private key remains in the directory where the request was created. Copy the files in {to} "
                + "to that directory." :
                $"{SiteKit.KeyFile} in the kit is secret: move the directory to the machine that will use it, and keep no copy.",
            .. PeerUrn.IsPerson(order.Role) ? Array.Empty<string>()
                : [$"Start it on its machine{(needs.Length == 0 ? "" : $", once {string.Join(" and ", needs)}")}: "
                    + $"{CommandText.Of(JsonAnswer.Word(kit.Entry.Role), "--kit", to)}"],
        ]);
        if (!parsed.WantsJson && order.Role != PeerRole.Seed && settings.Seeds.Count == 0)
        {
            ErrorLine.Warn([$"no --seed was given: add the seed nodes' addresses to {file} before you use the kit."]);
        }

        if (!parsed.WantsJson && settings is { RunFile: { } run, CopiesRun: false })
        {
            ErrorLine.Warn([$"{run} was not copied into the kit, because it refers to other files; the kit only records its "
                + "path. When you move the kit, also move the run file and the files it refers to, or write the settings into "
                + "the kit's configuration file."]);
        }
    }

    private static void Renew(ParseResult parsed, string to, RenewOrder order)
    {
        OutputPlace.RequireDirectory("--to", to);
        CertificateAuthority authority = ProvisionCommand.Open(parsed);
        AuthorityIndex index = authority.Read();
        if (index.Of(order.Name) is [.., { } last])
        {
            KitDirectory.RequireKitOf(to, index.Federation, last);
        }

        IssuedKit kit = authority.Renew(order);
        Write(() => KitDirectory.Renew(to, kit), to, kit);
        Print(parsed, to, kit,
        [
            $"{Who(kit.Entry)} of '{kit.Federation}': renewed in {to}, valid until {kit.Entry.NotAfter:u}.",
            Outlook(kit),
            kit.Key is null ? "The key is unchanged. Copy the renewed files into the kit at the site; no restart is needed."
                : $"{SiteKit.KeyFile} is a new private key; keep it secret. Copy the renewed files into the kit at the site; no "
                    + "restart is needed.",
            .. kit.RevokesEarlierKey ? ["The old key's future renewals are revoked. Run `fedactors provision publish` to "
                + "tell the seed nodes now."] : Array.Empty<string>(),
        ]);
    }

    private static string Outlook(IssuedKit kit) => kit.RenewedUntil is { } end
        ? $"The kit renews itself until {end:yyyy-MM-dd}. To extend that for all kits, run `fedactors provision publish`."
        : "The kit carries no renewals. To extend it, run `fedactors provision renew`.";

    /// <summary>Writes the kit. If that fails, the error names the issued certificate so that it can be revoked.</summary>
    private static void Write(Action write, string to, IssuedKit kit)
    {
        try
        {
            write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"the certificate was issued (serial {kit.Entry.Serial}), but the kit cannot be written to "
                + $"{to}: {error.Message} Run `fedactors provision renew` with another --to.", error);
        }
    }

    private static void Print(ParseResult parsed, string to, IssuedKit kit, params string[] lines) => JsonAnswer.Print(
        parsed, () => new JsonObject
        {
            ["federation"] = kit.Federation, ["kit"] = to, ["hasKey"] = File.Exists(Path.Combine(to, SiteKit.KeyFile)),
            ["renewedUntil"] = kit.RenewedUntil,
        }.Certificate(kit.Entry), lines);

    private static string Who(IssuedCertificate certificate) =>
        $"{JsonAnswer.Word(certificate.Role)} {certificate.Name}{(certificate.Number is { } number ? $" (number {number})" : "")}";

    private static string? Request(string? path) => path is null ? null
        : !File.Exists(path) ? throw new UsageException($"--csr is {path}, which does not exist. The site creates this file "
            + "with `fedactors provision request`.")
        : new FileInfo(path).Length is > RequestBytesMax and var length ? throw new UsageException(
            $"--csr is {path}, which is {length} bytes long and too large to be a signing request.")
        : File.ReadAllText(path);
}
