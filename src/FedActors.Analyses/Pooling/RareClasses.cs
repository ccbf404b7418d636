namespace FedActors.Analyses.Pooling;

/// <summary>
/// The rule for a class that no site may name, for every kind of model. Its rows are left out with a warning, unless the run
/// file lists it or it is the other answer of a yes-or-no label. A class that is scarce by the <see cref="FitThreshold"/> is
/// left out even then, and a run that would lose its outcome is refused.
/// </summary>
/// <param name="declaration">The setting that lists the label's classes.</param>
internal sealed class RareClasses(string label, int cellMin, string declaration)
{
    private static readonly string[][] Answers = [["0", "1"], ["false", "true"], ["n", "y"]];

    public static RareClasses InStudy(string label, int cellMin) =>
        new(label, cellMin, $"model.trees.levels {{ \"{label}\" = [...] }}");

    /// <summary>Returns why no model may be fitted if fewer than two classes are not scarce; otherwise null.</summary>
    /// <param name="scarce">A class that some people have, but too few.</param>
    /// <param name="frequent">The number of classes that are not scarce.</param>
    public static string? ValidateOutcome(string label, string scarce, int frequent, FitThreshold fit) => frequent >= 2
        ? null
        : $"the class \"{scarce}\" of \"{label}\" has fewer than {fit.PeopleMin} people to train on at all sites together "
            + "(cell-min), and a model of it would describe them. Without it, fewer than two classes remain. Add rows or sites "
            + "with that class, or choose another label.";

    /// <param name="people">The people of each class in the training rows of all sites.</param>
    /// <exception cref="AnalysisException">A class is scarce, so the study must begin again without its rows, or end.</exception>
    public static void RequireNoneScarce(Study study, StudyColumn label, long[] people)
    {
        FitThreshold fit = study.Fit;
        string[] scarce = [.. (label.Levels ?? []).Where((_, level) => people[level] > 0 && fit.IsScarce(people[level]))];
        if (scarce is [])
        {
            return;
        }

        if (ValidateOutcome(label.Name, scarce[0], people.Count(each => !fit.IsScarce(each)), fit) is { } refusal)
        {
            throw new AnalysisException(refusal) { NeedsOtherSites = true };
        }

        IReadOnlyList<string> known = study.ScarceClasses ?? [];
        throw new AnalysisException($"the class \"{scarce[0]}\" of \"{label.Name}\" has fewer than {fit.PeopleMin} "
            + (fit.CountsPeople ? "people in the training rows " : "training rows ")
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

    /// <summary>Returns the refusal for a label whose only other classes are too rare for any site to name.</summary>
    public string DescribeLostOutcome(IReadOnlyList<string> named) =>
        $"{DescribeNamed(named)}. Each other class has fewer than {cellMin} people at each site "
        + "(node.policy.cell-min), and a model of it could describe them. Add rows or sites with such a class, or choose another "
        + $"label. If all sites together have {cellMin} people with it, list the classes in the run file: {declaration}.";

    public string DescribeTooFew(IReadOnlyList<string> named) =>
        $"{DescribeNamed(named)}. Two or more are needed, and a site does not report a class with fewer than {cellMin} rows "
        + $"(node.policy.cell-min). List the classes in the run file: {declaration}.";

    private string DescribeNamed(IReadOnlyList<string> named) =>
        "the sites report " + (named is [var only] ? $"only one class in \"{label}\": {only}" : $"no class in \"{label}\"");
}
