using System.Net;
using System.Text.Json.Nodes;
using FedActors.Network.Diagnosis;
using FedActors.Network.Joining;

namespace FedActors.Cli.Checks;

/// <summary><c>fedactors check --connection</c>: tests the way to the seed nodes.</summary>
internal static class ConnectionCommand
{
    public static Option<bool> Connection { get; } = new("--connection")
    {
        Description = "Test the connection to the seed nodes instead, and name the first stage that fails. It does not disturb "
            + "a running node or use up an invitation.",
    };

    public static Option<string?> Kit { get; } =
        Options.Text("--kit", "DIR", $"With --connection: a kit of any role. Default: ${KitOptions.Variable}.");

    public static Option<string[]> Seeds { get; } =
        Options.Several("--seed", "URL", "With --connection: an address to test instead of the kit's or the invitation's.");

    /// <param name="subject">A kit, its configuration file, an invitation, or - for an invitation on standard input.</param>
    public static int Run(string? subject, ParseResult parsed)
    {
        subject = subject is not null && parsed.GetValue(Kit) is not null
            ? throw new UsageException("--connection tests one kit or invitation. Remove --kit or the argument.")
            : subject ?? parsed.GetValue(Kit) ?? Environment.GetEnvironmentVariable(KitOptions.Variable)
                ?? throw new UsageException("--connection needs a kit's directory or an invitation.");
        if (!subject.Contains(',') && SeedUri.Parse(subject) is not null)
        {
            throw new UsageException($"an address is tested with a kit or an invitation: --connection KIT --seed {subject}");
        }

        string[] seeds = [.. (parsed.GetValue(Seeds) ?? []).Select(KitSettings.RequireSeed)];
        ConnectionReport[] reports = subject == "-" || (subject.Contains(',') && !Path.Exists(subject))
            ? OfInvitation(Invitation.Parse(subject == "-" ? Console.In.ReadLine() ?? "" : subject), seeds, parsed.Settings)
            : OfKit(Directory.Exists(subject)
                ? ClusterConnection.FindFileInKit(subject, acceptsNodes: true) : subject, seeds, parsed.Settings);
        bool works = reports.All(report => report.Fault is null);
        JsonAnswer.Print(parsed, () => new JsonObject { ["ok"] = works, ["seeds"] = JsonAnswer.List(reports, Json) },
            reports.SelectMany(Lines).Select(line => Screen.Printable(line)));
        return works ? ExitCode.Done : ExitCode.Failed;
    }

    private static ConnectionReport[] OfInvitation(Invitation invitation, string[] seeds, string[] changes) => changes is not []
        ? throw new UsageException("--set needs a kit. With an invitation, name a proxy in HTTPS_PROXY.")
        : Check(new(null, invitation, SeedProxy.Of(SeedProxy.Environment, Environment.GetEnvironmentVariable)),
            seeds is [] ? invitation.Addresses : seeds);

    private static ConnectionReport[] OfKit(string file, string[] given, string[] changes)
    {
        ConfigSection root = ConfigurationLoader.LoadPart(ConfigurationFile.Require(file), changes);
        OperatorOptions settings = OperatorReader.Read(root);
        SiteKit kit = SiteKit.Load(settings.Kit);
        IReadOnlyList<string> seeds = given is not [] ? given : settings.Seeds is not [] ? settings.Seeds
            : kit.Identity.Role == PeerRole.Seed && SeedNames.HostsOf(kit.Certificate) is [var host, ..]
                && IPEndPoint.TryParse(root.String("seed-node.listen", "0.0.0.0:7443"), out IPEndPoint? listening)
                ? [new UriBuilder(Uri.UriSchemeHttps, host, listening.Port).Uri.Text()]
                : throw new UsageException($"{file} does not list any seed nodes. Pass --seed https://HOST:PORT.");
        SeedProxy? proxy = SeedProxy.Of(settings.Proxy, Environment.GetEnvironmentVariable);
        var check = new ConnectionCheck(kit, null, proxy);
        ConnectionReport[] reports = Check(check, seeds);
        string[] answering =
            [.. reports.Where(each => each.Passed is [.., (DialStage.Clock, _, _)]).Select(each => each.Seed.Text())];
        if (answering is [] || kit.Validate(DateTimeOffset.UtcNow) is null)
        {
            return reports;
        }

        // A node or a command would fetch the renewal of an expired certificate first.
        KitRenewal.Start(kit, new RelayClient(answering, proxy, TimeProvider.System), (text, _) => ErrorLine.Warn([text]))
            .Dispose();
        return kit.Validate(DateTimeOffset.UtcNow) is null ? Check(check, seeds) : reports;
    }

    private static ConnectionReport[] Check(ConnectionCheck check, IReadOnlyList<string> seeds)
    {
        Task<ConnectionReport[]> running = check.RunAsync(seeds.Select(seed => new Uri(seed)));
        if (Task.WaitAny([running], TimeSpan.FromSeconds(8)) < 0)
        {
            Console.Error.WriteLine("Still testing; this takes at most 30 seconds.");
        }

        return running.GetAwaiter().GetResult();
    }

    private static string Word(DialStage stage) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{stage}");

    private static IEnumerable<string> Lines(ConnectionReport report) =>
    [
        report.Seed.Text(),
        .. report.Passed.Select(each => $"  {Word(each.Stage),-10}  ok      {each.Found}"),
        report.Fault is { } fault
            ? $"  {Word(fault.Stage),-10}  FAILED  {fault.Cause}\nWhat to do: {fault.Advice}" : "The connection works.",
        .. report.Warnings.Select(warning => $"warning: {warning}"),
    ];

    private static JsonObject Json(ConnectionReport report) => new()
    {
        ["address"] = report.Seed.Text(),
        ["ok"] = report.Fault is null,
        ["passed"] = JsonAnswer.List(report.Passed, each => new JsonObject
        {
            ["stage"] = Word(each.Stage), ["detail"] = each.Found, ["seconds"] = Math.Round(each.Time.TotalSeconds, 3),
        }),
        ["failed"] = report.Fault is not { } fault ? null
            : new JsonObject { ["stage"] = Word(fault.Stage), ["cause"] = fault.Cause, ["advice"] = fault.Advice },
        ["warnings"] = JsonAnswer.List(report.Warnings, warning => warning),
        ["clockAheadSeconds"] = report.ClockAheadSeconds,
        ["roundTripMilliseconds"] = report.RoundTripMilliseconds,
        ["downloadBytesPerSecond"] = report.DownloadBytesPerSecond,
        ["uploadBytesPerSecond"] = report.UploadBytesPerSecond,
    };
}
