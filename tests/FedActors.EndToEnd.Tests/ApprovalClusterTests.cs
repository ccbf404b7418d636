using System.Globalization;
using System.Text.Json;
using Contracts.Postgres;
using FedActors.Core.Rounds;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Sites.Records;
using FedActors.Storage;
using Npgsql;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests that sites approve runs, and that only the operator's run file selects a run's data.</summary>
public sealed class ApprovalClusterTests
{
    private const string Header = "age,ward,pressure,outcome";

    [Fact]
    public void Three_hospitals_one_on_PostgreSQL_with_manual_approval_run_two_studies_and_the_log_shows_what_left()
    {
        PostgresServer.Require();
        using var cluster = new Cluster(PatientTables.Run(sites: 3));
        string files = Tables(cluster, 3), approver = cluster.KitOf("node-2"), kit = cluster.Operator();
        Site seed = cluster.Seed();
        cluster.Node(0, Data(files, 0));
        cluster.Node(1, Data(files, 1));
        Site hospital = cluster.Node(2, [.. InPostgres(PatientTables.Patients(2)), "node.policy.approval=manual"]);

        hospital.Until("decision", line => line.GetProperty("decision").GetString() == "waiting");
        AwaitDetail(kit, "node-2 has not approved the run yet");
        Assert.Equal(["message"], Released(approver).Select(entry => entry.Kind).Distinct());
        OperatorCommand.Run("site", "approve", "hospitals", "--kit", approver, "--set", "node.policy.approval=manual");
        seed.Until("run-ended");

        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=surgery", "--set", "data.label=ward", "--set", "data.where=\"age >= 50\"",
            "--set", "data.ignored=[outcome]", "--kit", kit);
        hospital.Until("decision", line => line.GetProperty("decision").GetString() == "waiting" && line.GetProperty("run").GetString() == "surgery");
        Assert.Contains("age >= 50", OperatorCommand.Run("site", "pending", "--kit", approver, "--set", "node.policy.approval=manual"), StringComparison.Ordinal);
        OperatorCommand.Run("site", "approve", "surgery", "--kit", approver, "--set", "node.policy.approval=manual");
        seed.Until("run-ended", _ => seed.Said("run-ended").Length == 2);

        JsonElement statistics = OperatorCommand.Ask("data", "statistics", "--run", "surgery", "--kit", kit);
        Assert.Equal(Enumerable.Range(0, 3).SelectMany(PatientTables.Patients).Count(patient => patient.Age >= 50), statistics.GetProperty("rows").GetInt32());
        Assert.Equal(["age", "pressure", "ward"], statistics.GetProperty("columns").EnumerateArray().Select(column => column.GetProperty("name").GetString()));
        SiteLogEntry[] left = Released(approver);
        JsonElement sums = left.First(entry => entry is { Run: "hospitals", Kind: "column-sums" }).Values!.Value;
        Assert.Equal(PatientTables.Patients(2).Average(patient => patient.Age), sums.GetProperty("columns").GetProperty("age").GetProperty("mean").GetDouble(), 1e-4);
        using FederationStore store = cluster.OpenStore();
        foreach (string run in (string[])["hospitals", "surgery"])
        {
            RoundRecord[] records = [.. store.ReadEntries(run).Select(entry => entry.Open(store.Name))];
            Assert.Equal((5, 15), (records.Length, records.Sum(record => record.Accepted.Count)));
            string counted = string.Concat(records.Select(record => JsonSerializer.Serialize(record.Accepted.Select(update => $"{update.Body}"))));
            SiteLogEntry[] updates = [.. left.Where(entry => entry.Run == run && entry.Kind == "update")];
            Assert.Equal(5, updates.Length);
            Assert.All(updates, update => Assert.Contains(update.Digest!, counted, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_masked_run_waits_for_approval_and_an_operator_cannot_fetch_its_raw_totals()
    {
        using var cluster = new Cluster(PatientTables.Run("secagg-plus", sites: 4));
        string files = Tables(cluster, 4), approver = cluster.KitOf("node-3"), kit = cluster.Operator();
        Site seed = cluster.Seed();
        for (int site = 0; site < 4; site++)
        {
            cluster.Node(site, [.. Data(files, site), "data.csv.test-share=0.3", $"node.policy.approval={(site == 3 ? "manual" : "automatic")}"]);
        }

        AwaitDetail(kit, "node-3 has not approved the run yet");
        OperatorCommand.Run("site", "approve", "hospitals", "--kit", approver, "--set", "node.policy.approval=manual");
        seed.Until("model", line => line.GetProperty("sites").GetInt32() == 4);

        SiteLogEntry[] sums = [.. Released(approver).Where(entry => entry.Digest is not null)];
        Assert.Equal(["column-sums", "update", "test-scores"], sums.Select(entry => entry.Kind).Distinct());
        Assert.All(sums, entry => Assert.True(entry.Masked));

        using FederationStore store = cluster.OpenStore();
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        var client = new SeedClient(transport, [cluster.Address(1)]);
        Task Fetch(string run) => client.ExportAsync(
            new ModelPlace(run, 0, $"{store.LastEntry(run)!.Open(store.Name).NextModel}", ""), Path.Combine(kit, "fetched.safetensors"));
        await Fetch("hospitals");
        string[] totals = [.. store.Runs.All().Select(run => run.RunId).Where(run => run != "hospitals")];
        Assert.Equal(2, totals.Length);
        foreach (string run in totals)
        {
            Assert.Contains("raw totals", (await Assert.ThrowsAsync<ProblemException>(() => Fetch(run))).Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_approval_survives_a_restart_and_a_withdrawal_stops_the_site_in_the_middle_of_a_run(bool hasTables)
    {
        using var cluster = new Cluster(PatientTables.Run(sites: 2) + "\nrun.rounds = 1000000\n" + (hasTables ? "" : "data { source = blobs, centres = 2 }"));
        string files = Tables(cluster, 2), approver = cluster.KitOf("node-1"), kit = cluster.Operator();
        string[] own = [.. hasTables ? Data(files, 1) : [], "node.policy.approval=manual"];
        Site seed = cluster.Seed(), other = cluster.Node(0, hasTables ? Data(files, 0) : []), site = cluster.Node(1, own);
        AwaitDetail(kit, "node-1 has not approved the run yet");
        OperatorCommand.Run("site", "approve", "hospitals", "--kit", approver, "--set", "node.policy.approval=manual");
        seed.UntilRound(2);
        site.Terminate();
        site.End();
        site = cluster.Node(1, own);
        site.Until("task");

        OperatorCommand.Run("site", "withdraw", "hospitals", "--kit", approver, "--set", "node.policy.approval=manual");
        AwaitDetail(kit, "node-1 has declined the run: the site's reviewer has withdrawn the approval");
        SiteLogEntry[] log = [.. SiteLog.Read(Path.Combine(approver, "state"))];
        Assert.DoesNotContain(log.SkipWhile(entry => entry is not { Kind: "run", Decision: "declined" }), entry => entry.Kind == "update");
        Assert.Contains(log, entry => entry is { Kind: "run", Decision: "declined" });
        Assert.True(site.IsRunning && other.IsRunning);
    }

    [Fact]
    public void A_run_chooses_a_data_set_which_is_read_afresh_and_a_filter_that_isolates_a_row_is_refused()
    {
        using var cluster = new Cluster("name = first, model.kind = softmax, run { rounds = 2, cohort = 1 }, data.source = declared");
        string file = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, "loans.csv"), kit = cluster.Operator();
        static string Row(int age) => $"{age},{age % 7},{(age % 3 == 0 ? "yes" : "no")}";
        File.WriteAllLines(file, ["age,debt,failed", .. Enumerable.Range(20, 60).Select(Row)]);
        Site seed = cluster.Seed();
        string loans = $"node.data-sets.loans={{ source = csv, csv.file = \"{file}\" }}";
        Site node = cluster.Node(0, [.. Data(Tables(cluster, 1), 0), loans, Cluster.AllowsUnmasked]);
        seed.Until("run-ended");
        void Start(string name, params string[] more) => OperatorCommand.Ask(
            ["start", cluster.RunFile, "--kit", kit, .. new[] { $"name={name}", "data.set=loans", "data.label=failed" }.Concat(more).SelectMany(setting => new[] { "--set", setting })]);
        int RowsOf(string name, int place)
        {
            Start(name);
            seed.Until("run-ended", _ => seed.Said("run-ended").Length == place);
            return OperatorCommand.Ask("data", "statistics", "--run", name, "--kit", kit).GetProperty("rows").GetInt32();
        }

        Assert.Equal(60, RowsOf("second", 2));
        File.AppendAllLines(file, [Row(80)]);
        Assert.Equal(60, RowsOf("third", 3));
        File.AppendAllLines(file, Enumerable.Range(81, 9).Select(Row));
        Assert.Equal(70, RowsOf("fourth", 4));
        Start("fifth", "data.where=\"age > 20\"");
        AwaitDetail(
            kit, "node-0 has declined the run: the run selects too few rows at that site, or the selection is too similar");
        Assert.True(node.IsRunning);

        // The site repeats its decision until it learns of the next run, for which it reports no decision.
        int decisions = seed.Said("decision").Length;
        Start("sixth");
        seed.Until("run-ended", _ => seed.Said("run-ended").Count(ended => ended.Int("rounds") == 2) == 5);
        Assert.Equal(decisions, seed.Said("decision").Length);
    }

    [Fact]
    public void A_site_whose_file_cannot_be_trained_on_sends_no_sums_and_has_no_part_in_the_scales()
    {
        using var cluster = new Cluster(PatientTables.Run(sites: 3));
        string files = Tables(cluster, 3), kit = cluster.Operator();
        File.AppendAllLines(string.Format(CultureInfo.InvariantCulture, files, 2), ["50,icu,91 %,yes"]);
        Site seed = cluster.Seed();
        for (int site = 0; site < 3; site++)
        {
            cluster.Node(site, Data(files, site));
        }

        AwaitDetail(kit, "its file does not fit the run");
        OperatorCommand.Run("resume", "--members-min", "2", "--kit", kit);
        seed.Until("run-ended");

        Assert.Equal(2 * PatientTables.Rows, OperatorCommand.Ask("data", "statistics", "--kit", kit).GetProperty("rows").GetInt32());
        Assert.DoesNotContain(Released(cluster.KitOf("node-2")), entry => entry.Kind == "column-sums");
    }

    private static string Tables(Cluster cluster, int sites) => PatientTables.Write(cluster, sites, (_, patient) => patient.Line(Header, ',', "yes", "no", "surgery"));

    private static string[] Data(string files, int site) => PatientTables.Data(string.Format(CultureInfo.InvariantCulture, files, site));

    private static SiteLogEntry[] Released(string kit) =>
    [
        // A node reports its machine whatever the site decides about a run.
        .. SiteLog.Read(Path.Combine(kit, "state"))
            .Where(entry => entry is { Event: SiteLogEvent.Release } and not { Kind: "presence", Run: null }),
    ];

    private static string[] InPostgres(IEnumerable<Patient> patients)
    {
        string table = $"patients_{Environment.ProcessId}", address = PostgresServer.Shared.ConnectionString("public");
        IEnumerable<string> rows = patients.Select(patient => string.Create(
            CultureInfo.InvariantCulture, $"({patient.Age}, '{(patient.IsInSurgery ? "surgery" : "icu")}', {patient.Pressure}, {patient.IsIll})"));
        using var source = NpgsqlDataSource.Create(address);
        source.CreateCommand($"create table {table} (age int, ward text, pressure float8, outcome bool); insert into {table} values {string.Join(", ", rows)}").ExecuteNonQuery();
        return ["data.source=sql", $"data.sql={{ driver = postgresql, connection = \"{address}\", query = \"select * from {table}\", label = outcome }}"];
    }

    private static void AwaitDetail(string kit, string expected)
    {
        string status = "";
        for (long began = Environment.TickCount64; Environment.TickCount64 - began < 120_000 && !status.Contains(expected, StringComparison.Ordinal); Thread.Sleep(100))
        {
            status = OperatorCommand.Ask("status", "--kit", kit) is var answer && answer.TryGetProperty("run", out JsonElement run)
                && run.ValueKind == JsonValueKind.Object && run.TryGetProperty("detail", out JsonElement detail) ? $"{detail.GetString()}" : "";
        }

        Assert.Contains(expected, status, StringComparison.Ordinal);
    }
}
