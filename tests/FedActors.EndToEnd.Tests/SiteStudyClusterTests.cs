using System.Text.Json;
using FedActors.Sites.Records;
using Microsoft.Data.Sqlite;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests what the sites of a cluster allow, refuse and record in runs of analyses.</summary>
public sealed class SiteStudyClusterTests
{
    private const string Header = "age,ward,pressure,outcome", Manual = "node.policy.approval=manual";
    private const string Small = """analysis { kind = glm, family = binomial, formula = "outcome ~ age + ward" }""";
    private const string Large = """analysis { kind = glm, family = binomial, formula = "outcome ~ age + ward + pressure" }""";

    [Fact]
    public void A_person_approves_a_study_of_a_named_database_and_reads_what_left_and_what_stayed()
    {
        using StudyCluster study = WithTables();
        study.Node(0, "node.data-sets.wards={ source = csv, csv.file = \"" + study.TableOf(0) + "\" }");
        study.Node(1, "node.data-sets.wards={ source = csv, csv.file = \"" + study.TableOf(1) + "\" }",
            "node.policy={ runs = [\"study-*\"], analyses = [glm], metrics = [columns, examples], encryption-required = true }");
        Site hospital = study.Node(2, InSqlite(study, site: 2), Manual);
        string kit = study.Cluster.KitOf("node-2"), state = Path.Combine(kit, "state");

        study.Start($"{Large}, validation.folds = 2, data {{ set = wards, where = \"age >= 45\" }}", 0, 1, 2);
        hospital.Until("decision", line =>
            line.GetProperty("decision").GetString() == "waiting" && line.GetProperty("run").GetString() == study.Run);
        string pending = OperatorCommand.Run("site", "pending", "--kit", kit, "--set", Manual);
        Assert.All(["outcome ~ age + ward + pressure", "age >= 45", "node-0, node-1, node-2", "answers are masked", "2 folds"],
            text => Assert.Contains(text, pending, StringComparison.Ordinal));

        // The node logs its decision before it records and sends the message.
        StandingCluster.Until("the site's message", () => Released(state, study.Run) is not []);
        Assert.Equal(["message"], Released(state, study.Run).Select(entry => entry.Kind).Distinct());
        OperatorCommand.Run("site", "approve", study.Run, "--kit", kit, "--set", Manual);
        JsonElement result = study.Result();

        int[] rows = [.. Enumerable.Range(0, 3).Select(site => PatientTables.Patients(site).Count(patient => patient.Age >= 45))];
        Assert.Equal(rows.Sum(), Analysed(result));
        SiteLogEntry[] answers = [.. Released(state, study.Run).Where(entry => entry.Kind == "sums")];
        Assert.Equal(result.GetProperty("rounds").GetInt32(), answers.Length);
        Assert.All(answers, answer => Assert.True(answer is { Masked: true, Bytes: > 0, Digest: not null, DataSet: "wards" }));
        Assert.Equal(rows[2], answers[0].Values!.Value.GetProperty("analysed").GetInt32());
        string verdict = Assert.Single(new SiteResults(state).All()).Result.Method!;
        Assert.Contains(verdict, hospital.Await("private-result").Sentence, StringComparison.Ordinal);
        Assert.DoesNotContain(verdict, result.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_study_can_be_repeated_but_not_with_one_site_fewer_or_one_row_fewer()
    {
        using StudyCluster study = WithTables();
        EditRow(study, site: 0, cells => cells[2] = "");
        Site[] nodes = [.. Enumerable.Range(0, 4)
            .Select(site => study.Node(site, site == 0 ? [] : ["node.policy.permissions=[changed-sites]"]))];
        for (int times = 0; times < 3; times++)
        {
            study.Start(Small, 0, 1, 2, 3);
            Assert.Equal(4 * PatientTables.Rows, Analysed(study.Result()));
        }

        study.Start(Small, 0, 1, 2);
        Assert.Contains("reveals the contribution of node-3", study.End(), StringComparison.Ordinal);
        study.Start(Small, 1, 2, 3);
        Assert.Equal(3 * PatientTables.Rows, Analysed(study.Result()));
        Assert.Contains("reveals the contribution of node-0; this site allows that", nodes[3].Await("sites-changed").Sentence,
            StringComparison.Ordinal);

        study.Start(Large, 0, 1, 2, 3);
        JsonElement result = study.Result();
        Assert.Equal((4 * PatientTables.Rows) - 5, Analysed(result));
        Assert.True(result.GetProperty("participants").GetProperty("sites")[0].GetProperty("holdsBack").GetBoolean());
    }

    [Fact]
    public void A_node_that_restarts_continues_without_a_new_row_and_stops_the_run_for_an_edited_one()
    {
        using StudyCluster study = WithTables(new ClusterShape { IsProxied = true });
        Site node = study.Node(0);
        study.Node(1);
        study.Node(2);
        void RestartDuringRun(Action change)
        {
            // The delay makes the run last until the node has stopped.
            int mark = study.Cluster.Log.Count;
            study.Cluster.Proxy().Delay = TimeSpan.FromMilliseconds(50);
            study.Start($"{Large}, validation.folds = 5", 0, 1, 2);
            study.Seed.Until("round", after: mark);
            node.Terminate();
            node.End();
            study.Cluster.Proxy().Delay = TimeSpan.Zero;
            change();
            node = study.Node(0);
        }

        RestartDuringRun(() => File.AppendAllLines(study.TableOf(0), ["55,icu,120,1"]));
        Assert.Equal(3 * PatientTables.Rows, Analysed(study.Result()));
        Assert.True(node.HasSaid("computing"));

        RestartDuringRun(() => EditRow(study, site: 0, cells => cells[0] = "101"));
        Assert.Contains("the site's rows have changed since the run began", study.End(), StringComparison.Ordinal);
    }

    private static StudyCluster WithTables(ClusterShape? shape = null)
    {
        var study = new StudyCluster(shape);
        PatientTables.Write(study.Cluster, 4, (_, patient) => patient.Line(Header, ',', "1", "0", "surgery"));
        return study;
    }

    private static void EditRow(StudyCluster study, int site, Action<string[]> edit)
    {
        string[] lines = File.ReadAllLines(study.TableOf(site)), cells = lines[7].Split(',');
        edit(cells);
        lines[7] = string.Join(',', cells);
        File.WriteAllLines(study.TableOf(site), lines);
    }

    private static string InSqlite(StudyCluster study, int site)
    {
        string connection = $"Data Source={study.PathOf("wards.db")};Pooling=False";
        using var database = new SqliteConnection(connection);
        database.Open();
        using SqliteCommand fill = database.CreateCommand();
        fill.CommandText = $"create table patients ({Header}); insert into patients values " + string.Join(", ",
            File.ReadLines(study.TableOf(site)).Skip(1)
                .Select(line => $"('{line.Replace(",", "','", StringComparison.Ordinal)}')"));
        fill.ExecuteNonQuery();
        return $"node.data-sets.wards={{ source = sql, sql {{ driver = sqlite, connection = \"{connection}\", query = \"select "
            + $"* from patients\" }} }}";
    }

    private static int Analysed(JsonElement result) => result.GetProperty("participants").GetProperty("analysed").GetInt32();

    private static SiteLogEntry[] Released(string state, string run) =>
        [.. SiteLog.Read(state).Where(entry => entry.Event == SiteLogEvent.Release && entry.Run == run)];
}
