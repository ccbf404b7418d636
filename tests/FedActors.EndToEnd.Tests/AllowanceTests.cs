using static FedActors.EndToEnd.Tests.OperatorCommand;

namespace FedActors.EndToEnd.Tests;

/// <summary>Sites that nobody has compared export their doctors' names and their diagnoses.</summary>
public sealed class AllowanceTests : IDisposable
{
    private static readonly int[] Sites = [0, 1, 2];

    private readonly StudyCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("trees")]
    [InlineData("logistic")]
    public void No_name_leaves_and_one_command_at_each_running_site_allows_the_diagnoses(string model)
    {
        Begin(codes: 30);

        Assert.DoesNotContain(WriteCode(3), Train("before", model));
        Assert.Matches("diagnosis: 30 frequent values.* % of ill", Run("site", "allow", "--kit", KitOf(0)));
        Array.ForEach(Sites, site => Run("site", "allow", "diagnosis", "--kit", KitOf(site)));

        Assert.Contains(WriteCode(3), Train("after", model));
        Assert.All(Sites, site => Assert.DoesNotMatch("Dr Own|login[a-z]{3}", ReadLog(site)));
    }

    [Theory]
    [InlineData("trees")]
    [InlineData("logistic")]
    public void Of_short_lists_only_shared_values_leave_until_a_steward_allows_the_column(string model)
    {
        Begin(codes: 8, staff: 6);

        Assert.Contains(WriteCode(3), Train("before", model));
        Assert.All(Sites, site => Assert.DoesNotMatch("login[a-z]{2}x", ReadLog(site)));
        Assert.Contains("entered_by: loginaax, loginabx", Run("site", "allow", "--kit", KitOf(0)));

        Run("site", "allow", "entered_by", "--kit", KitOf(0));
        string after = Train("after", model);
        Assert.Contains("loginaax", after);
        Assert.DoesNotMatch("login[bc][a-z]x", after);
    }

    [Fact]
    public void Published_values_stay_in_use_when_their_list_grows_long_and_new_ones_count_as_other()
    {
        Begin(codes: 8);
        Assert.Contains(WriteCode(3), Train("first", "trees"));

        Array.ForEach(Sites, site => Export(site, codes: 8, laterCodes: 30));
        Run("retrain", "first", "--to", _cluster.PathOf("deployed"), "--kit", _cluster.Kit);

        Assert.Matches($"{WriteCode(3)}.*other", File.ReadAllText(_cluster.PathOf("deployed/model.safetensors")));
        Assert.All(Sites, site => Assert.DoesNotContain(WriteCode(20), ReadLog(site)));

        // An earlier release has only its log, and a steward may archive the log.
        File.Delete(Path.Combine(KitOf(0), "state", "published-values.json"));
        File.Delete(Path.Combine(KitOf(1), "state", "site-log.jsonl"));
        Assert.All(Sites, site => Assert.Equal(
            8, Ask("site", "allow", "--kit", KitOf(site)).GetProperty("published")[0].GetProperty("values").GetArrayLength()));
    }

    [Fact]
    public void A_withheld_list_stays_withheld_when_a_later_export_is_short_and_the_operator_is_told()
    {
        Begin(codes: 30);
        Train("long", "trees");

        Array.ForEach(Sites, site => Export(site, codes: 8));
        string printed = Run("start", "--set", "name=short", "--label", "ill", "--model", "logistic", "--set", "run.rounds=3",
            "--wait", "--kit", _cluster.Kit);

        Assert.Matches("\"diagnosis\".* is skipped: its values stay", string.Join(' ', printed.Split()));
        Assert.All(Sites, site => Assert.DoesNotContain(WriteCode(3), ReadLog(site)));
    }

    [Fact]
    public void A_doubt_stops_only_a_run_that_uses_the_column_and_the_operator_learns_the_setting()
    {
        Begin(codes: 8);
        Train("first", "trees");
        Array.ForEach(Sites, site => Export(site, codes: 8, laterCodes: 8, seen: row => $"0{1 + (row % 9)}/02/2027"));

        Run("retrain", "first", "--kit", _cluster.Kit);
        (int code, string errors) =
            Try("start", "--set", "name=fresh", "--label", "ill", "--model", "trees", "--wait", "--kit", _cluster.Kit);

        Assert.Equal(3, code);
        Assert.Matches("\"seen\".*must set data.csv.dates", errors.ReplaceLineEndings(" "));
    }

    private static string WriteCode(int number) => $"{(char)('A' + (number % 26))}{10 + number}.{number % 7}";

    private string KitOf(int site) => _cluster.Cluster.KitOf($"node-{site}");

    private string ReadLog(int site) => File.ReadAllText(Path.Combine(KitOf(site), "state", "site-log.jsonl"));

    private void Begin(int codes, int staff = 26)
    {
        foreach (int site in Sites)
        {
            Export(site, codes, staff: staff);
            _cluster.Node(site).Until("cluster");
            File.AppendAllText(Path.Combine(KitOf(site), "node.conf"),
                $"\ndata {{ source = csv, centres = 1, csv.file = \"{_cluster.TableOf(site)}\" }}\n");
        }
    }

    /// <summary>Returns the text of the model's file.</summary>
    private string Train(string name, string model)
    {
        Run("start", "--set", $"name={name}", "--label", "ill", "--model", model, "--set", "run.rounds=3", "--wait",
            "--to", _cluster.PathOf(name), "--kit", _cluster.Kit);
        return File.ReadAllText(_cluster.PathOf($"{name}/model.safetensors"));
    }

    /// <param name="laterCodes">The number of codes in 400 further rows; 0 for no such rows.</param>
    /// <param name="seen">Returns the cell of a further column.</param>
    private void Export(int site, int codes, int laterCodes = 0, Func<int, string>? seen = null, int staff = 26)
    {
        var random = new Random(site);
        string Draw(int row)
        {
            (int person, int code) = (Math.Min(random.Next(staff), random.Next(60)), random.Next(row < 600 ? codes : laterCodes));
            string name = $"{(char)('a' + site)}{(char)('a' + person)}x";
            return $"Dr Own{name},login{name},{WriteCode(code)},{random.Next(20, 90)},"
                + (random.Next(10) < (code % 2 == 0 ? 8 : 2) ? "yes" : "no") + (seen is null ? "" : $",{seen(row)}");
        }

        File.WriteAllLines(_cluster.TableOf(site), Enumerable.Range(0, laterCodes == 0 ? 600 : 1000).Select(Draw)
            .Prepend($"referred_by,entered_by,diagnosis,age,ill{(seen is null ? "" : ",seen")}"));
    }
}
