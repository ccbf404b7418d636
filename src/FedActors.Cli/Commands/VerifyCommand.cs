using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors verify</c>: reads a store end to end and says what is not as it was committed.</summary>
internal static class VerifyCommand
{
    public static Command Build()
    {
        Option<string> store = Options.Required("--store", "STORE", "sqlite:DIRECTORY or postgres://USER@HOST:PORT/DATABASE; also while seeds use it.");
        Option<string?> run = Options.Text("--run", "NAME", "Only this run.");
        return new DocumentedCommand("verify", "Check a store: the chain of records, who led when, the models, receipts and privacy charges; and measure again what can be.", "fedactors verify --store sqlite:kits/seed-1/store")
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
            $"{store}: {report.Rounds} committed rounds of {report.Runs} runs, {report.Blobs} models checked, {report.RoundsRecomputed} rounds measured again, {report.Receipts} receipts and {report.Charges} privacy charges checked: {(report.IsSound ? "sound" : "DAMAGED")}"));
        if (report is { Receipts: > 0, HasCheckedSigners: false })
        {
            Console.Out.WriteLine("Who signed the receipts was not checked against a certificate authority: name the federation's roots with --kit DIR or --ca FILE.");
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

    /// <summary>A run's settings as they stand in the store; what this version cannot read has another digest, and is told.</summary>
    private static StoredSettings SettingsOf(RegisteredRun run)
    {
        try
        {
            FederationOptions options = FederationReader.ReadText(run.Settings, $"settings of run {run.RunId}");
            return new StoredSettings(options.Configuration, options.Run);
        }
        catch (HoconException)
        {
            // Not a configuration of this version: the audit says that the digests differ.
            return new StoredSettings(default, null);
        }
    }
}
