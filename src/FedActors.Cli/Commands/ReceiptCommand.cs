using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors receipt</c>: verifies a node's receipt offline.</summary>
internal static class ReceiptCommand
{
    private const string Example = "fedactors receipt verify kits/berlin/state/receipts/round-000012-0123456789ab.json --kit kits/berlin";

    // The maximum size of a receipt, in bytes. Even with the largest possible cohort, a round record is only a few tens of
    // megabytes.
    private const long ReceiptBytesMax = 64 << 20;

    private static readonly Option<string?> Kit = Options.Text("--kit", "DIR", "Any kit from the federation; only its root "
        + "certificates are used."), Roots = Options.Text("--ca", "FILE",
        "The federation's root certificates: a kit's ca.pem.");

    public static IReadOnlyList<Option> Chosen { get; } = [Kit, Roots];

    public static Command Build() => new DocumentedCommand("receipt", "Verify the receipts that a node keeps as proof that its "
        + "updates were counted.", Example) { BuildVerify() };

    private static DocumentedCommand BuildVerify()
    {
        var file = new Argument<string>("FILE") { Description = "A receipt file from a node's state directory." };
        Option<string?> record = Options.Text("--record", "FILE", "The round's record from the store, to compare with the "
            + "receipt.");
        return new DocumentedCommand("verify", "Verify a receipt: the site's signature, the proof that the update was counted, "
            + "and the aggregator's countersignature. With --record, also compare the receipt with the round's record.", Example)
        {
            file, Chosen, record, Options.Json,
        }.Does(parsed =>
        {
            ReceiptChecks checks = ChecksOf(parsed) ?? throw new UsageException("Verifying a receipt needs the federation's "
                + "root certificates: pass either --kit DIR or --ca FILE.");
            string path = parsed.GetValue(file)!;
            CountersignedReceipt receipt = ReceiptJson.ReadCountersigned(Read(path), path);
            RoundRecord? given = parsed.GetValue(record) is { } place ? RoundRecordJson.Read(Read(place), place) : null;
            IReadOnlyList<ReceiptFinding> findings = checks.Check(receipt, given);
            Print(path, findings, parsed.WantsJson);
            return findings.All(finding => finding.Holds) ? ExitCode.Done : ExitCode.BadInput;
        });
    }

    /// <summary>
    /// Returns the receipt verifier for the root certificates specified on the command line, or null if none are specified.
    /// </summary>
    public static ReceiptChecks? ChecksOf(ParseResult parsed) => (parsed.GetValue(Kit), parsed.GetValue(Roots)) switch
    {
        (null, null) => null,
        ({ } directory, null) => ReceiptChecks.Against(Path.Combine(directory, TrustAnchors.RootsFile)),
        (null, { } file) => ReceiptChecks.Against(file),
        _ => throw new UsageException("Verifying a receipt needs the federation's root certificates: pass either --kit DIR or "
            + "--ca FILE."),
    };

    private static byte[] Read(string path)
    {
        try
        {
            return new FileInfo(path) is { Exists: true, Length: > ReceiptBytesMax }
                ? throw new MalformedInputException(path, $"the file exceeds {ReceiptBytesMax} bytes, which is too large for a "
                    + "receipt or a record.")
                : File.ReadAllBytes(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"the file cannot be read: {error.Message}");
        }
    }

    private static void Print(string file, IReadOnlyList<ReceiptFinding> findings, bool wantsJson)
    {
        bool isSound = findings.All(finding => finding.Holds);
        string[] lines = wantsJson ?
        [
            new JsonObject
            {
                ["file"] = file,
                ["sound"] = isSound,
                ["checks"] = JsonAnswer.List(findings, finding => new JsonObject { ["name"] = finding.Name, ["holds"] = finding.Holds, ["sentence"] = finding.Sentence }),
            }.ToJsonString(),
        ]
        : [.. findings.Select(finding => Screen.Printable($"{(finding.Holds ? "ok " : "BAD")} {finding.Name}: {finding.Sentence}")), Screen.Printable($"{file}: {(isSound ? "sound" : "NOT SOUND")}")];
        Array.ForEach(lines, Console.Out.WriteLine);
    }
}
