using System.Text.Json.Nodes;
using FedActors.Learning.Attacks;

namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors attack</c>: demonstrates what information models and gradients leak, with and without privacy protection.
/// </summary>
internal static class AttackCommands
{
    // The number of models to train: enough to distinguish an attack's success from random guessing, but few enough to finish
    // in a minute.
    private const int ModelsEach = 10;

    public static Command Build() => new DocumentedCommand(
        "attack", "Demonstrate privacy attacks on models and gradients, with and without "
            + "protection.", "fedactors attack membership", "fedactors attack inversion --report runs/attack")
    {
        BuildOne("membership", "Infer which examples or sites were used to train a model.", ModelsEach, Membership),
        BuildOne("inversion", "Reconstruct training images from gradients and from the models of a run.", 1, Inversion),
    };

    private static DocumentedCommand BuildOne(string name, string description, int sets, Action<AttackImages[], ulong, ParseResult, AttackPage> run)
    {
        Option<ulong?> seed = Options.Seed("The random seed for images, models and noise. Default: 1.");
        Option<string?> data = Options.Text("--data", "DIR", "The directory that contains the Fashion-MNIST data set. Default: "
            + "search for the data set; if it is not found, synthetic images are used.");
        Option<string?> report = Options.Text("--report", "DIR", "Write an HTML page with results and images to this "
            + "directory.");
        return new DocumentedCommand(name, description, $"fedactors attack {name} --report runs/attack-{name}") { seed, data, Options.Json, report }.Does(parsed =>
        {
            string? directory = parsed.GetValue(report);
            if (directory is not null)
            {
                OutputPlace.RequireDirectory("--report", directory);
            }

            ulong number = parsed.GetValue(seed) ?? 1;
            Func<ulong, AttackImages> source = (parsed.GetValue(data) ?? DatasetLocation.Find("fashion-mnist")) is { } found ? AttackImages.Load(found) : AttackImages.Draw;
            AttackImages[] pictures = [.. Enumerable.Range(0, sets).Select(set => source(number + (ulong)set))];
            var page = new AttackPage(name, pictures[0].Source);
            run(pictures, number, parsed, page);
            if (directory is not null)
            {
                Console.Error.WriteLine($"report {page.Write(directory)}");
            }
        });
    }

    private static void Membership(AttackImages[] pictures, ulong seed, ParseResult parsed, AttackPage page)
    {
        IReadOnlyList<MembershipRow> examples = new AttackDemonstration(pictures, seed).Membership(), centres = new RunAttackDemonstration(pictures, seed).Membership();
        page.AddCurves("Likelihood-ratio attack: which examples were used to train a model", examples);
        page.AddCurves("Likelihood-ratio attack: which sites took part in a run", centres);
        IReadOnlyList<MembershipRow> rows = [.. examples, .. centres];
        string[] head = ["model", "epsilon", "accuracy", "AUC by loss", "AUC by ratio", "TPR at 1 % FPR", "attack"];
        string[][] cells =
        [
            .. rows.Select(row => (string[])
            [
                row.Setting, row.Epsilon is { } epsilon ? Figure(epsilon, "0.0") : "none", Figure(100 * row.Accuracy, "0.0") + " %", Interval(row.ByLoss),
                Interval(row.ByLikelihoodRatio), Figure(100 * Math.Max(row.ByLoss.FoundAt1Percent, row.ByLikelihoodRatio.FoundAt1Percent), "0.0") + " %", Verdict(row.Succeeds),
            ]),
        ];
        Say(parsed, page, () => new JsonObject
        {
            ["membership"] = JsonAnswer.List(rows, row => new JsonObject { ["setting"] = row.Setting }
                .And("epsilon", row.Epsilon).And("accuracy", row.Accuracy).Trials("loss", row.ByLoss).Trials("ratio", row.ByLikelihoodRatio).And("attack", Verdict(row.Succeeds))),
        }, head, cells,
            $"Values are means over {ModelsEach} models, with 95 % intervals. Guessing has an AUC of 0.5 and a true-positive "
            + "rate (TPR) of 1 % at a false-positive rate (FPR) of 1 %. An attack succeeds if either AUC interval is entirely "
            + $"above {Figure(MembershipTrials.AucBound, "0.0")}, and fails if both are below that value. Epsilon is reported "
            + "for delta = 0.001. Attacks on a run try to detect whether a site took part.");
    }

    private static JsonObject Trials(this JsonObject json, string attack, MembershipTrials trials) => json
        .And($"{attack}Auc", trials.Auc).And($"{attack}AucMargin", trials.Margin).And($"{attack}TruePositivesAt1Percent", trials.FoundAt1Percent);

    private static string Interval(MembershipTrials trials) => $"{Figure(trials.Auc, "0.00")} ± {Figure(trials.Margin, "0.00")}";

    private static string Verdict(bool? succeeds) => succeeds switch { true => "succeeds", false => "fails", null => "uncertain" };

    private static void Inversion(AttackImages[] pictures, ulong seed, ParseResult parsed, AttackPage page)
    {
        IReadOnlyList<InversionRow> rows = [.. new AttackDemonstration(pictures, seed).Inversion(), .. new RunAttackDemonstration(pictures, seed).Inversion()];
        foreach (InversionRow row in rows)
        {
            page.AddPictures(row.Setting, row.Truth, row.Found);
        }

        string[][] cells = [.. rows.Select(row => (string[])[row.Setting, Figure(row.Likeness.Correlation, "0.00"), Figure(row.Likeness.PeakSignalToNoise, "0") + " dB", Verdict(row.Succeeds)])];
        Say(parsed, page, () => new JsonObject
        {
            ["inversion"] = JsonAnswer.List(rows, row => new JsonObject
            {
                ["setting"] = row.Setting, ["protected"] = row.IsProtected, ["correlation"] = row.Likeness.Correlation, ["psnr"] = row.Likeness.PeakSignalToNoise, ["attack"] = Verdict(row.Succeeds),
            }),
        }, ["gradient", "correlation", "PSNR", "attack"], cells,
            "A correlation of 1 is a perfect reconstruction; the attacker's best candidate is scored. An attack succeeds if "
            + $"the PSNR exceeds {InversionRow.PsnrBound} dB, the typical quality of a photograph after lossy compression.");
    }

    private static void Say(ParseResult parsed, AttackPage page, Func<JsonObject> answer, string[] head, string[][] cells, string note)
    {
        page.AddTable(head, cells, note);
        int[] widths = [.. head.Select((name, column) => cells.Append(head).Max(row => row[column].Length))];
        JsonAnswer.Print(parsed, answer,
            [.. cells.Prepend(head).Select(row => string.Join("  ", row.Select((cell, column) => column == 0 ? cell.PadRight(widths[column]) : cell.PadLeft(widths[column])))), note]);
    }

    private static string Figure(double value, string format) => value.ToString(format, System.Globalization.CultureInfo.InvariantCulture);
}
