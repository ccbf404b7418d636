using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors verify</c>: reads a whole store and reports anything that differs from what was committed.</summary>
internal static class VerifyCommand
{
    public static Command Build()
    {
        Option<string> store = Options.Required("--store", "STORE", "The store to verify: sqlite:DIRECTORY or "
            + "postgres://USER@HOST:PORT/DATABASE. It can be verified while a seed node is using it.");
        Option<string?> run = Options.Text("--run", "NAME", "Verify only this run.");
        return new DocumentedCommand("verify", "Check a store's integrity: its chain of records, leader changes, models, "
            + "receipts and privacy accounting. Metrics are recomputed if possible.", "fedactors verify --store sqlite:kits/seed-1/store")
        {
            store, run, ReceiptCommand.Chosen, Options.Json,
        }.Does(parsed =>
        {
            ReceiptChecks? checks = ReceiptCommand.ChecksOf(parsed);
            using FederationStore opened = StoreFactory.Open(Options.Store(parsed.GetValue(store)!), new StoreOptions { ReadOnly = true });
            AuditReport report = StoreAudit.Check(opened, parsed.GetValue(run), SettingsOf, signerFlaw: checks is null ? null : checks.SignerFlaw);
            Print(opened.Name, report, parsed.WantsJson);
            return report.IsSound ? ExitCode.Done : ExitCode.BadInput;
        });
    }

    private static void Print(string store, AuditReport report, bool wantsJson)
    {
        if (wantsJson)
        {
            Console.Out.WriteLine(Json(store, report));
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

    private static string Json(string store, AuditReport report) => new JsonObject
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
        ["findings"] = JsonAnswer.List(report.Findings, finding => new JsonObject { ["severity"] = finding.Severity.ToString().ToLowerInvariant(), ["run"] = finding.RunId }
            .And("round", finding.Round?.Value).And("sentence", finding.Sentence)),
    }.ToJsonString();

    /// <summary>
    /// Reads a run's stored settings. If this version cannot parse them, returns a default digest, which the audit reports as a
    /// mismatch.
    /// </summary>
    private static StoredSettings SettingsOf(RegisteredRun run)
    {
        try
        {
            FederationOptions options = FederationReader.ReadText(run.Settings, $"settings of run {run.RunId}");
            return new StoredSettings(options.Configuration, options.Run);
        }
        catch (HoconException)
        {
            // This version cannot read the settings, so the audit will report different digests.
            return new StoredSettings(default, null);
        }
    }
}
