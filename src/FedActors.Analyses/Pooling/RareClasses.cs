namespace FedActors.Analyses.Pooling;

/// <summary>
/// The rule for a class that no site may name, for every kind of model. Its rows are left out with a warning, unless the run
/// file lists it or it is the other answer of a yes-or-no label.
/// </summary>
/// <param name="declaration">The setting that lists the label's classes.</param>
internal sealed class RareClasses(string label, int cellMin, string declaration)
{
    private static readonly string[][] Answers = [["0", "1"], ["false", "true"], ["n", "y"]];

    public static RareClasses InStudy(string label, int cellMin) =>
        new(label, cellMin, $"model.trees.levels {{ \"{label}\" = [...] }}");

    /// <summary>Adds the other answer if the sites have a rare class, and name only "no" or only "yes".</summary>
    public IReadOnlyList<string> AddOtherAnswer(IReadOnlyList<string> named, List<string> notes)
    {
        if (named is not [var only] || Wording.YesOrNo(only) is not { } isYes)
        {
            return named;
        }

        // A letter such as F or S is an answer in some language, but more often a code.
        string[]? pair = Array.Find(Answers, each => each.Contains(Wording.Key(only)));
        if (pair is null && only.Length == 1)
        {
            return named;
        }

        pair ??= ["no", "yes"];
        notes.Add($"the second class of \"{label}\" is too rare for any site to name (node.policy.cell-min), and is taken to be "
            + $"\"{pair[isYes ? 0 : 1]}\". If it is another one, list all classes in the run file: {declaration}");
        return isYes ? [pair[0], only] : [only, pair[1]];
    }

    public Finding ReportLeftOut() => new Finding.RareClass(label, cellMin, declaration);

    public string DescribeTooFew(IReadOnlyList<string> named) =>
        "the sites report " + (named is [var only] ? $"only one class in \"{label}\": {only}" : $"no class in \"{label}\"")
        + $". Two or more are needed, and a site does not report a class with fewer than {cellMin} rows (node.policy.cell-min). "
        + $"List the classes in the run file: {declaration}.";
}
