using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors verify</c>: reads a whole store and reports anything that differs from what was committed.</summary>
internal static class VerifyCommand
{
    public static Command Build()
    {
        Option<string?> store = Options.Text("--store", "STORE", "The store to verify: sqlite:DIRECTORY or "
            + "postgres://USER@HOST:PORT/DATABASE. It can be verified while a seed node is using it.");
        Option<string?> run = Options.Text("--run", "NAME", "Verify only this run.");
        Option<string?> site = Options.Text("--site", "KIT", "Verify a site's logs instead: its kit or node configuration.");
        Option<string?> head = Options.Text("--head", "DIGEST", "A head that an earlier check printed. The log must still "
            + "contain it, which shows that it was not shortened or rewritten up to there.");
        return new DocumentedCommand("verify", "Check a store's integrity: its chain of records, leader changes, models, "
            + "receipts, privacy accounting and audit log. Metrics are recomputed if possible.",
            "fedactors verify --store sqlite:kits/seed-1/store", "fedactors verify --site kits/anna")
        {
            store, run, site, head, ReceiptCommand.Chosen, Options.Set, Options.Json,
        }.Does(parsed =>
        {
            Sha256Digest? noted = parsed.GetValue(head) is not { } text ? null : Sha256Digest.ReadName(text)
                ?? throw new UsageException($"--head is '{text}'; expected 64 lower-case hexadecimal digits.");
            ReceiptChecks? checks = ReceiptCommand.ChecksOf(parsed);
            if (parsed.GetValue(site) is { } kit)
            {
                return (parsed.GetValue(store) ?? parsed.GetValue(run)) is null && checks is null ? VerifySite(parsed, kit, noted)
                    : throw new UsageException("--store, --run, --kit and --ca have no effect with --site; remove them.");
            }

            if (parsed.GetValue(store) is null || parsed.Settings.Length > 0)
            {
                throw new UsageException("either --store STORE or --site KIT is required, and --set applies only to a site.");
            }

            using FederationStore opened = StoreFactory.Open(Options.Store(parsed.GetValue(store)!), new StoreOptions { ReadOnly = true });
            AuditReport report = StoreAudit.Check(opened, parsed.GetValue(run), SettingsOf, signerFlaw: checks is null ? null : checks.SignerFlaw);
            var log = LogCheck.OfSeeds(opened.HasDocuments ? opened.AuditLog.Lines() : [], noted);
            report = report with
            {
                Findings =
                    [.. report.Findings, .. log.Damage.Select(each => new AuditFinding(AuditSeverity.Damage, null, null, each))],
            };
            Print(opened.Name, report, log, parsed.WantsJson);
            return report.IsSound ? ExitCode.Done : ExitCode.BadInput;
        });
    }

    private static int VerifySite(ParseResult parsed, string kit, Sha256Digest? noted)
    {
        string file = Directory.Exists(kit) ? Path.Combine(kit, KitDirectory.ConfigurationFile(PeerRole.Node)) : kit;
        var check = LogCheck.Of(SiteRecords.Read(ConfigurationFile.Require(file), parsed.Settings), noted);
        bool isSound = !check.Damage.Any();
        AuditFinding[] findings =
        [
            .. check.Damage.Select(each => new AuditFinding(AuditSeverity.Damage, null, null, each)),
            .. check.Warnings.Select(each => new AuditFinding(AuditSeverity.Warning, null, null, each)),
        ];
        JsonAnswer.Print(
            parsed, () => new JsonObject { ["sound"] = isSound, ["logs"] = check.ToJson(), ["findings"] = Json(findings) },
            [.. findings.Select(finding => $"{finding}"), .. check.Heads, $"{kit}: {(isSound ? "sound" : "DAMAGED")}"]);
        return isSound ? ExitCode.Done : ExitCode.BadInput;
    }

    private static void Print(string store, AuditReport report, LogCheck log, bool wantsJson)
    {
        if (wantsJson)
        {
            Console.Out.WriteLine(Json(store, report, log));
            return;
        }

        foreach (AuditFinding finding in report.Findings)
        {
            Console.Out.WriteLine(Screen.Printable($"{finding}"));
        }

        if (report.FindingsLeftOut > 0)
        {
            Console.Out.WriteLine($"{report.FindingsLeftOut} more findings");
        }

        log.Heads.ToList().ForEach(Console.Out.WriteLine);
        Console.Out.WriteLine(Screen.Printable(
            $"{store}: {report.Rounds} committed rounds in {Figures.Count(report.Runs, "run")}, {report.Blobs} models checked, "
            + $"{report.RoundsRecomputed} rounds re-evaluated, {report.Receipts} receipts and {report.Charges} privacy charges "
            + $"checked: {(report.IsSound ? "sound" : "DAMAGED")}"));
        if (report is { Receipts: > 0, HasCheckedSigners: false })
        {
            Console.Out.WriteLine("The receipts' signers were not checked against a certificate authority. To check them, pass "
                + "the root certificates with --kit DIR or --ca FILE.");
        }
    }

    private static string Json(string store, AuditReport report, LogCheck log) => new JsonObject
    {
        ["store"] = store,
        ["sound"] = report.IsSound,
        ["runs"] = report.Runs,
        ["rounds"] = report.Rounds,
        ["blobs"] = report.Blobs,
        ["roundsRecomputed"] = report.RoundsRecomputed,
        ["receipts"] = report.Receipts,
        ["signersChecked"] = report.HasCheckedSigners,
        ["charges"] = report.Charges,
        ["findingsLeftOut"] = report.FindingsLeftOut,
        ["findings"] = Json(report.Findings),
        ["logs"] = log.ToJson(),
    }.ToJsonString();

    private static JsonArray Json(IEnumerable<AuditFinding> findings) => JsonAnswer.List(findings, finding =>
        new JsonObject { ["severity"] = finding.Severity.ToString().ToLowerInvariant(), ["run"] = finding.RunId }
            .And("round", finding.Round?.Value).And("sentence", finding.Sentence));

    /// <summary>
    /// Reads a run's stored settings. If this version cannot parse them, returns a default digest, which the audit reports as a
    /// mismatch.
    /// </summary>
    private static StoredSettings SettingsOf(RegisteredRun run)
    {
        try
        {
            FederationOptions options = TabularSettings.Reader.ReadStored(run);
            return new StoredSettings(options.Configuration, options.Run);
        }
        catch (HoconException)
        {
            // This version cannot read the settings, so the audit will report different digests.
            return new StoredSettings(default, null);
        }
    }
}
