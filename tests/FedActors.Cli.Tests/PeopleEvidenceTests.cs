using System.Globalization;
using FedActors.Cli.Local;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Data.Sources;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;

namespace FedActors.Cli.Tests;

/// <summary>Plants identifiers and categories at three sites of random sizes, mostly under the heading "x".</summary>
public sealed class PeopleEvidenceTests : IDisposable
{
    private const int Seeds = 6;

    private static readonly string[] Surnames =
        ["Smith", "Okoye", "Müller", "Lind", "Garcia", "Abara", "Wang", "Fink", "Nguyen", "Dorn", "Patel", "Eder"];

    private static readonly TableOptions AtSite = new() { FindPublic = PublicColumn.FindNone };

    private readonly WorkDirectory _directory = new();
    private Random _random = new(0);

    public void Dispose() => _directory.Dispose();

    /// <param name="skew">The exponent of Zipf's law, by which all sites draw from the same people.</param>
    [Theory]
    [InlineData("serial", 3000, 1.1)]
    [InlineData("short serial", 400, 1.1)]
    [InlineData("short serial", 60, 0)]
    [InlineData("padded", 60, 0)]
    [InlineData("hash", 3000, 1.1)]
    [InlineData("short hash", 300, 1.1)]
    [InlineData("pseudonym", 40, 0)]
    [InlineData("mail", 500, 1)]
    [InlineData("phone", 200, 1)]
    [InlineData("full name", 3000, 1.1)]
    [InlineData("full name", 30, 0)]
    [InlineData("surname", 500, 0.8)]
    [InlineData("Chinese name", 100, 0.8)]
    [InlineData("address", 2000, 1.1)]
    [InlineData("address", 25, 0)]
    [InlineData("Danish address", 100, 0)]
    [InlineData("Chinese address", 60, 0)]
    [InlineData("Chinese serial", 60, 0)]
    [InlineData("long name", 100, 0)]
    [InlineData("number", 300, 0)]
    [InlineData("number", 2000, 0.8)]
    [InlineData("number of any width", 60, 0)]
    [InlineData("dense number", 60, 0)]
    public void People_stay_withheld_although_all_sites_share_them(string shape, int count, double skew) => Repeat(() =>
    {
        string[][] sites = DrawSites(shape, count, skew);

        Assert.All(sites, cells => Assert.NotNull(Read(cells).PassedOver));
        Assert.Empty(Disclose(sites));
    });

    [Theory]
    [InlineData("diagnosis", 30, 0)]
    [InlineData("diagnosis", 3000, 1.1)]
    [InlineData("old diagnosis", 700, 1)]
    [InlineData("airport", 40, 0)]
    [InlineData("airport", 200, 1)]
    [InlineData("town", 60, 0)]
    [InlineData("town", 400, 1)]
    [InlineData("postcode", 300, 1, "postcode")]
    [InlineData("short serial", 34, 0, "region")]
    [InlineData("floor plan", 30, 0.5)]
    public void Categories_are_used_once_the_files_are_compared(string shape, int count, double skew, string heading = "x") =>
        Repeat(() =>
        {
            string[][] sites = DrawSites(shape, count, skew);
            IEnumerable<string> frequent = sites.SelectMany(cells => cells.CountBy(cell => cell).Where(same => same.Value >= 5))
                .Select(same => same.Key).Distinct();

            Assert.Equal(
                frequent.Where(value => sites.Count(cells => cells.Contains(value)) > 1).Order(),
                Disclose(sites, heading).Order());
        });

    /// <summary>A, a and 9 stand for random letters and digits, and * for several letters.</summary>
    [Fact]
    public void No_value_of_a_long_list_leaves_whatever_its_format_and_counts()
    {
        string[] parts = ["A*", "*", "a*", "AA", "99", "9999", "A9", "Dr", "王", "医生", "CORP"];
        string[] gaps = [" ", "", ".", "-", "\\", "_", ", "];
        for (int seed = 0; seed < 60; seed++)
        {
            _random = new(seed);
            string format = string.Join(_random.GetItems(gaps, 1)[0], [.. _random.GetItems(parts, _random.Next(4)), "A*"]);
            string[] people = [.. Enumerable.Range(0, 2000).Select(_ => Fill(format))
                .DistinctBy(each => each.ToUpperInvariant())];
            int[] sizes = [_random.Next(25, 200), _random.Next(25, 200), _random.Next(3, 25)];
            string[][] sites = [.. sizes.Select((size, site) => people[(200 * site)..][..size])
                .Select(own => Draw(own, 2 * _random.NextDouble(), 2000).Concat(own).ToArray())];

            Assert.True(Disclose(sites) is [], $"seed {seed}: {format} in init");
            Assert.True(Disclose(sites[..1]) is [], $"seed {seed}: {format} at a site alone");
        }
    }

    [Theory]
    [InlineData("x", true)]
    [InlineData("ClinicName", false)]
    public void Short_lists_that_no_two_sites_share_are_one_roster_unless_they_are_places(string heading, bool areWithheld)
    {
        string[] values = ListValues("login", 45);

        string[] disclosed = Disclose([.. values.Chunk(15).Select(own => Draw(own, skew: 1, rows: 900))], heading);

        Assert.Equal(areWithheld ? [] : values.Order(), disclosed.Order());
    }

    [Fact]
    public void A_few_namesakes_do_not_leave()
    {
        string[] values = ListValues("login", 100);

        Assert.Empty(Disclose([.. ((int[])[0, 30, 60]).Select(first => Draw(values[first..][..34], skew: 0.5, rows: 900))]));
    }

    [Theory]
    [InlineData("login", 20, false)]
    [InlineData("login", 21, true)]
    [InlineData("diagnosis", 10, false)]
    [InlineData("diagnosis", 11, true)]
    [InlineData("band", 60, false)]
    [InlineData("month", 60, false)]
    [InlineData("titled name", 4, true)]
    [InlineData("titled Chinese name", 4, true)]
    public void A_list_needs_an_allowance_if_it_is_long_or_suspected(string shape, int count, bool isGuarded)
    {
        string[] cells = [.. Enumerable.Repeat(ListValues(shape, count), 10).SelectMany(values => values)];

        Assert.Equal(isGuarded, Read(cells, AtSite with { Factors = ["x"] }).Guard is not null);
        Assert.Null(Read(cells, AtSite with { Categorical = ["x"] }).Guard);
    }

    [Theory]
    [InlineData("band")]
    [InlineData("band of money")]
    [InlineData("interval")]
    public void Bands_are_categories_at_a_site_of_any_size(string shape) => Repeat(() =>
        Assert.Null(Read(_random.GetItems(ListValues(shape, 40), _random.Next(10, 300))).PassedOver));

    [Theory]
    [InlineData("diagnosis", 3000, 5000)]
    [InlineData("old diagnosis", 250, 1500)]
    [InlineData("procedure", 600, 5000)]
    public void One_process_uses_a_long_list_with_frequent_codes(string shape, int count, int rows) => Repeat(() =>
        Assert.Null(Read(Draw(ListValues(shape, count), skew: 1.1, rows)).PassedOver));

    [Fact]
    public void A_drafted_kind_does_not_make_numbers_of_padded_codes()
    {
        string[] cells = Draw([.. Enumerable.Range(1, 150).Select(number => $"{61 * number:0000000}")], skew: 0, rows: 600);
        var drafted = new ColumnEntry("x") { Kind = ColumnType.Number, Role = ColumnUse.Feature, Guess = ColumnUse.Feature };

        Assert.NotNull(Read(cells, new() { Columns = new([drafted]) }).PassedOver);
        Assert.Null(Read(cells, new() { Columns = new([drafted with { Guess = ColumnUse.Unused }]) }).PassedOver);
    }

    [Fact]
    public void Codes_that_the_sites_do_not_share_are_not_cleared() => Repeat(() =>
        Assert.Empty(Disclose([.. Enumerable.Range(0, 3).Select(_ => Draw(ListValues("diagnosis", 40), skew: 0, rows: 500))])));

    [Fact]
    public void A_placeholder_in_most_rows_does_not_hide_the_people_in_the_rest() => Repeat(() => Assert.NotNull(
        Read([.. Draw(ListValues("town", 80), skew: 0, rows: 500), .. Enumerable.Repeat("walk-in", 2000)]).PassedOver));

    [Theory]
    [InlineData("diagnosis", true)]
    [InlineData("serial", false)]
    [InlineData("hash", false)]
    [InlineData("full name", false)]
    public void The_evidence_in_a_kit_is_no_declaration(string shape, bool isUsed) => Assert.Equal(
        isUsed, Read(Draw(ListValues(shape, 40), skew: 0, rows: 400), new() { Recurring = ["X"] }).PassedOver is null);

    [Fact]
    public void Shared_patients_under_plain_words_are_given_away_by_their_ages() => Repeat(() =>
    {
        string[] people = ListValues("town", 80);
        Dictionary<string, int> ages = people.ToDictionary(person => person, _ => _random.Next(20, 90));
        string[] DrawSite() => [.. Draw(people, skew: 0, rows: 600).Select(person => $"{person};{ages[person]}")];

        Assert.Empty(DiscloseRows("x;age", [DrawSite(), DrawSite(), DrawSite()]));
    });

    [Theory]
    [InlineData("doctor_id", "full name", true)]
    [InlineData("doctor_id", "town", false)]
    [InlineData("fee", "full name", false)]
    public void A_key_that_stands_for_a_name_is_withheld_with_it(string heading, string shape, bool isWithheld) => Repeat(() =>
    {
        string[] rows = [.. ListValues(shape, 18).Select((name, number) => $"{3 + (2 * number)};{name}")];

        ColumnProfile key = Open($"{heading};x", Draw(rows, skew: 0.5, rows: 400)).Profile.Columns[0];

        Assert.Equal(isWithheld, key.PassedOver is not null);
    });

    [Theory]
    [InlineData("subject", 5, true)]
    [InlineData("ID", 12, true)]
    [InlineData("patient", 2, false)]
    [InlineData("client", 5, false)]
    public void A_few_numbered_people_are_no_feature(string heading, int count, bool isWithheld)
    {
        Table table = Open($"{heading};y", Enumerable.Range(0, 300).Select(row => $"{row % count};a"));

        Assert.Equal(isWithheld, table.Profile.Columns[0].PassedOver is not null);
    }

    [Fact]
    public void A_heading_that_ends_in_a_name_withholds_uncommon_names() => Assert.NotNull(
        Open("mother_last_name;y", Draw(ListValues("town", 15), skew: 1, rows: 400).Select(name => $"{name};a"))
            .Profile.Columns[0].PassedOver);

    [Theory]
    [InlineData(60, 12, "in order")]
    [InlineData(60, 12, "with ages")]
    [InlineData(500, 2, "shuffled")]
    [InlineData(500, 1, "shuffled")]
    public void People_who_are_numbered_from_1_are_no_feature(int people, int visits, string form) => Repeat(() =>
    {
        string[] rows = [.. Enumerable.Range(1, people).Select(person => (person, age: _random.Next(20, 90))).SelectMany(
            each => Enumerable.Range(0, _random.Next(1, 2 * visits))
                .Select(_ => $"{each.person};{(form == "with ages" ? each.age : _random.Next(20, 90))}"))];
        _random.Shuffle(form == "in order" ? [] : rows);

        Assert.NotNull(Open("x;age", rows).Profile.Columns[0].PassedOver);
    });

    [Theory]
    [InlineData("score")]
    [InlineData("income")]
    [InlineData("turnover")]
    [InlineData("price")]
    [InlineData("income of a person")]
    [InlineData("turnover of a firm")]
    public void Whole_measurements_stay_features(string kind) => Repeat(() =>
    {
        double DrawAround(double median) =>
            Math.Round(median * Math.Exp(Enumerable.Range(0, 12).Sum(_ => _random.NextDouble()) - 6));
        double DrawValue() => kind switch
        {
            "score" => _random.Next(0, 101),
            "turnover" or "turnover of a firm" => DrawAround(3e7),
            "price" => 1000 * DrawAround(400),
            _ => DrawAround(50_000),
        };
        IEnumerable<string> rows = Enumerable.Range(0, _random.Next(500, 2000))
            .SelectMany(_ => Enumerable.Repeat($"{DrawValue():0};{_random.Next(20, 90)}", kind.Contains(" of ") ? 3 : 1));

        Assert.Null(Open("x;age", rows).Profile.Columns[0].PassedOver);
    });

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void The_steward_hears_only_of_a_withheld_column_that_predicts(bool predicts, bool isNumber) => Repeat(() =>
    {
        string[] people = ListValues("serial", 50);
        IEnumerable<string> rows = Draw(people, skew: 0, rows: 400).Select(
            person => $"{person};{(_random.NextDouble() < (predicts && person[^1] % 2 == 0 ? 0.8 : 0.1) ? 1 : 0)}");

        WithheldPredictor[] found = WithheldPredictor.Find(Open("x;y", rows, new() { Label = "y", IsRegression = isNumber }));

        Assert.Equal(predicts ? ["x"] : [], found.Select(each => each.Column.Name));
    });

    private void Repeat(Action check)
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            _random = new(seed);
            check();
        }
    }

    private string[] Disclose(string[][] sites, string heading = "x") =>
        DiscloseRows($"{heading};y", [.. sites.Select(cells => Array.ConvertAll(cells, cell => $"{cell};a"))]);

    /// <summary>Returns the values of the first column that the sites name, with the settings that init gives them.</summary>
    private string[] DiscloseRows(string header, string[][] sites)
    {
        SiteLists[] files = Array.ConvertAll(sites, rows => new SiteLists(Open(header, rows, AtSite), new DataSetRules()));
        var shared = new SharedValues(files);
        IEnumerable<string> Describe(string[] rows, SiteLists file)
        {
            NodeOptions node = InitPlan.ReadNode(new InitSite("a", File: null), shared.WriteSetting(file));
            return SiteColumn.Of(Open(header, rows, node.Federation.Data.Csv.Table).Profile.Columns[0], cellMin: 5).Words ?? [];
        }

        return [.. sites.Zip(files, Describe).SelectMany(words => words).Distinct()];
    }

    private string Fill(string format) => string.Concat(format.Select(sign => sign switch
    {
        '9' => $"{_random.Next(10)}",
        'A' or 'a' => $"{(char)(sign + _random.Next(26))}",
        '*' => WriteWord()[1..],
        _ => $"{sign}",
    }));

    private string[][] DrawSites(string shape, int count, double skew)
    {
        string[] values = ListValues(shape, count);
        return [.. ((int[])[150, 400, 1500]).Select(rows => Draw(values, skew, _random.Next(rows, 2 * rows)))];
    }

    private string[] Draw(string[] values, double skew, int rows)
    {
        double total = 0;
        double[] limits = [.. values.Select((_, rank) => total += Math.Pow(rank + 3, -skew))];
        return [.. Enumerable.Range(0, rows).Select(_ => values[~Array.BinarySearch(limits, total * _random.NextDouble())])];
    }

    private string[] ListValues(string shape, int count) =>
        [.. Enumerable.Range(1, 50 * count).Select(number => Write(shape, number)).Distinct().Take(count)];

    private string Write(string shape, int number) => shape switch
    {
        "serial" => $"P{number:00000}",
        "short serial" => $"P{number}",
        "padded" => $"{number:000}",
        "hash" => _random.GetHexString(16, lowercase: true),
        "short hash" => $"{_random.GetHexString(6, lowercase: true)}",
        "pseudonym" => $"{WriteCapitals(2)}{_random.Next(100):00}",
        "mail" => $"{WriteWord()}@example.org",
        "phone" => $"+49 {_random.Next(150, 180)} {_random.Next(1_000_000, 9_999_999)}",
        "full name" => $"{WriteWord()} {WriteWord()}",
        "surname" => number <= Surnames.Length ? Surnames[number - 1] : WriteWord(),
        "Chinese name" => _random.GetString("王李张刘陈杨", 1) + _random.GetString("伟芳娜敏静丽强磊军洋", _random.Next(1, 3)),
        "address" => $"{_random.Next(1, 200)} {WriteWord()} Road",
        "Danish address" => $"{WriteWord()}vej {_random.Next(1, 200)}",
        "Chinese address" => $"幸福小区{_random.Next(1, 20)}栋{_random.Next(101, 999)}室",
        "Chinese serial" => $"患者{number}号",
        "long name" => $"{WriteWord()} {WriteWord()} {WriteWord()}",
        "procedure" => $"{_random.Next(10_000, 99_999)}",
        "number" => $"{_random.Next(100_000, 190_000_000)}",
        "number of any width" => $"{Math.Pow(10, 5 + (4 * _random.NextDouble())):0}",
        "dense number" => $"{730_250 + number}",
        "diagnosis" => $"{WriteCapitals(1)}{_random.Next(100):00}.{_random.Next(10)}",
        "old diagnosis" => (number % 8) switch
        {
            0 => $"V{_random.Next(10, 90)}",
            1 => $"250.{_random.Next(11, 99)}",
            _ => $"{_random.Next(100, 999)}",
        },
        "login" => WriteWord().ToLowerInvariant(),
        "titled name" => $"Dr {WriteWord()}",
        "titled Chinese name" => $"{"王李张刘陈杨"[number % 6]}医生",
        "month" => $"{2020 + (number / 12)}-M{1 + (number % 12):00}",
        "airport" => WriteCapitals(3),
        "town" => number % 3 == 0 ? $"{WriteWord()} {WriteWord()}" : WriteWord(),
        "postcode" => $"{_random.Next(1000, 20_000):00000}",
        "floor plan" => $"{_random.Next(1, 7)}室{_random.Next(4)}厅{_random.Next(3)}卫",
        "band" => $"{655 + (5 * number)}-{659 + (5 * number)}",
        "band of money" => string.Create(CultureInfo.InvariantCulture, $"${5000 * number:N0} to ${(5000 * number) + 4999:N0}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"({(number - 9) / 2.0:0.0}, {(number - 8) / 2.0:0.0}]"),
    };

    private string WriteCapitals(int count) => _random.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ", count);

    private string WriteWord() => WriteCapitals(1) + _random.GetString("abcdefghiklmnoprstuvz", _random.Next(4, 10));

    private ColumnProfile Read(string[] cells, TableOptions? options = null) =>
        Open("x;y", cells.Select(cell => $"{cell};a"), options).Profile.Columns[0];

    private Table Open(string header, IEnumerable<string> rows, TableOptions? options = null)
    {
        File.WriteAllLines(_directory["a.csv"], rows.Prepend(header));
        return Table.Open(_directory["a.csv"], (options ?? new()) with { HasHeader = true, Delimiter = ';' });
    }
}
