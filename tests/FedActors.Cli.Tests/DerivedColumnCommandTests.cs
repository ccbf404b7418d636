namespace FedActors.Cli.Tests;

public sealed class DerivedColumnCommandTests : IDisposable
{
    private static readonly string[] Conversions =
        ["--set", "data.derive.height=height / 100", "--set", "data.derive.sex=\"ifelse(sex == 1, 'f', 'm')\""];

    private readonly WorkDirectory _directory = new();

    public DerivedColumnCommandTests()
    {
        IEnumerable<int> rows = Enumerable.Range(0, 40);
        File.WriteAllLines(_directory["a.csv"], ["height,weight,sex,pressure,seen,died",
            .. rows.Select(i => $"1.{60 + (i * 3 % 29)},{60 + (i * 7 % 31)},{"fm"[i % 2]},{120 + (i * 11 % 37)},"
                + $"2024-01-{10 + (i % 19)},")]);
        File.WriteAllLines(_directory["cm.csv"],
            ["height;weight;sex", .. rows.Select(i => $"1{60 + (i * 3 % 29)},0;{60 + (i * 7 % 31)};{1 + (i % 2)}")]);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_site_can_inspect_and_predict_its_table_with_its_own_conversions()
    {
        Train("analysis { kind = glm, family = gaussian, formula = \"pressure ~ bmi + sex\" }");
        CliOutcome converted = Run(["predict", "--model", "out", "--data", "cm.csv", .. Conversions]);
        string shown = Run(["data", "show", "cm.csv", .. Conversions]).Output;

        Assert.Equal((0, Run("predict", "--model", "out", "--data", "a.csv").Output), (converted.Code, converted.Output));
        Assert.All(["1.6 to 1.88", "f (20)", "derive.height = \"height / 100\""], text => Assert.Contains(text, shown));
    }

    [Fact]
    public void A_derived_label_names_its_leak_and_is_no_input_of_an_export()
    {
        CliOutcome run = Train("data { derive.high = \"pressure > 140\", label = high, time-column = null }, "
            + "model { kind = trees, trees.count = 1 }");

        Assert.Contains("the label high is computed from pressure", run.Output + run.Errors);
        Assert.EndsWith("model: bmi = weight/height^2", Run("model", "export", "--model", "out", "--to", "m.onnx").Errors.Trim());
    }

    [Theory]
    [InlineData("ifelse(is.na(died), seen, died)", "date")]
    [InlineData("ifelse(is.na(died) | died > seen, sex, died)", "category")]
    public void An_empty_column_takes_the_type_that_an_expression_needs(string expression, string kind) =>
        Assert.Matches($@"  x +{kind}", Show(expression).Output);

    [Theory]
    [InlineData("60 < weight < 80", "at character 13: comparisons cannot be chained")]
    [InlineData("(weight > 60 and height > 1)", "write & for")]
    [InlineData("ifelse(sex = 'f', 1, 0)", "write ==")]
    [InlineData("sex == female", "put it in quotes")]
    [InlineData("weight * 0,45", "decimals with a point")]
    [InlineData("0.993^weight", "exp(x * log(a))")]
    [InlineData("seen - '2024-01-01'", "as.Date(")]
    [InlineData("2 * sex", "data.derive: x: at character 3")]
    public void A_mistake_gets_its_fix(string expression, string fix) => Assert.Contains(fix, Show(expression).Errors);

    [Theory]
    [InlineData("data.derive.x = \"weight / log(height - 1.7)\"", "a logarithm needs")]
    [InlineData("data.where = \"weight/height > 30\"", "spaces around the operator")]
    public void A_run_names_the_cause_of_an_unusable_expression(string setting, string cause) =>
        Assert.Contains(cause, Train($"{setting}, analysis.kind = describe").Errors);

    private CliOutcome Show(string expression) => Run("data", "show", "a.csv", "--set", $"data.derive.x=\"{expression}\"");

    private CliOutcome Train(string settings)
    {
        File.WriteAllText(_directory["run.conf"],
            $"name = a, data {{ source = csv, csv.file = a.csv, derive.bmi = \"weight / height^2\" }}\n{settings}");
        return Run("run", "run.conf", "--out", "out");
    }

    private CliOutcome Run(params string[] arguments) => CliProcess.Run(_directory.Path, arguments);
}
