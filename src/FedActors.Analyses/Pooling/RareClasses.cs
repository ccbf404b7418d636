namespace FedActors.Analyses.Pooling;

/// <summary>
/// The rule for a class that no site may name, for every kind of model. Its rows are left out with a warning, unless the run
/// file lists it or it is the other answer of a yes-or-no label. A study also leaves out a class that is scarce: too few people
/// have it at all sites together, so a leaf would describe them.
/// </summary>
/// <param name="declaration">The setting that lists the label's classes.</param>
internal sealed class RareClasses(string label, int cellMin, string declaration)
{
    private static readonly string[][] Answers = [["0", "1"], ["false", "true"], ["n", "y"]];

    public static RareClasses InStudy(string label, int cellMin) =>
        new(label, cellMin, $"model.trees.levels {{ \"{label}\" = [...] }}");

    /// <param name="people">The people of each class in the training rows of all sites.</param>
    /// <exception cref="AnalysisException">A class is scarce, so the study must begin again without its rows.</exception>
    public static void RequireNoneScarce(Study study, StudyColumn label, long[] people)
    {
        string[] scarce = [.. (label.Levels ?? []).Where((_, level) => Threshold.IsFew(people[level], study.CellMin))];
        if (scarce is [])
        {
            return;
        }

        // A node of an earlier release keeps the rows, so a third attempt would fail too.
        IReadOnlyList<string> known = study.ScarceClasses ?? [];
        throw new AnalysisException($"the class \"{scarce[0]}\" of \"{label.Name}\" has fewer than {study.CellMin} "
            + (study.CountsPeople ? "people in the training rows " : "training rows ")
            + "in total across all sites (node.policy.cell-min). Merge it with another class, or exclude its rows with "
            + "data.where.")
        {
            ScarceClasses = scarce.Intersect(known).Any() ? null : [.. known, .. scarce],
        };
    }

    /// <summary>Returns a column's values, with those of <see cref="Study.ScarceClasses"/> as missing values.</summary>
    public static NumberColumn LeaveOutScarce(Study study, StudyColumn column, NumberColumn values)
    {
        if (study.ScarceClasses is not { } scarce || column.Name != study.Label || column.Levels is not { } levels)
        {
            return values;
        }

        return values.Convert(level => level >= 0 && scarce.Contains(levels[(int)level]) ? double.NaN : level);
    }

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
