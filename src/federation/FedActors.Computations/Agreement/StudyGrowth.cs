namespace FedActors.Computations.Agreement;

/// <summary>Compares a newcomer's table with a model's study that has begun. Its columns stay, and can gain levels.</summary>
/// <param name="study">The study with which the run began.</param>
internal sealed class StudyGrowth(StudyOptions run, Study study)
{
    private const string NewRun = "Start a new run while that site is connected";

    /// <exception cref="AgreementException">The site cannot join. The message names none of its values.</exception>
    public StudyAddition Review(string site, SiteTable table)
    {
        if (run.PrivateStudy() is { } declared)
        {
            return PrivateCore.Review(declared, study, site, table);
        }

        RequireSameTask(table);

        // A site that described its table before the run began has withheld nothing.
        table = study.IsMasked ? StudyWords.Withhold(table, StudyWords.ListLevels(study)) : table;
        Dictionary<string, string[]> levels = [];
        List<Finding> findings = [.. RowMemory.Check([(site, table)]), .. SiteTable.ListSamples([(site, table)])];
        foreach (StudyColumn column in study.Columns)
        {
            SiteColumn own = Match(column, table);
            string[] words = column.Levels is null ? [] : StudyWords.ListNew(own, column.Levels);

            // Without masks, a newcomer does not get the levels, so its withheld values may all be among them.
            bool mayBeKnown = own.HasOwnValues && !study.IsMasked;
            if (own.NeedsAllowance && column.OtherLevel is null && !mayBeKnown)
            {
                findings.Add(new Finding.WordsLeftOut(site, $"nobody there has allowed the column \"{column.Name}\"",
                    "If it identifies nobody, the steward can allow it for later runs with `fedactors site allow`"));
            }

            if ((words is [] && !own.HasNewWords) || column.OtherLevel is not null)
            {
                continue;
            }

            if (FindObstacle(column, own, words) is not { } obstacle)
            {
                levels[column.Name] = words;
                continue;
            }

            // An unknown category counts as a missing value, but a site cannot train without its classes.
            if (column.Name == study.Label)
            {
                throw new AgreementException($"the model cannot gain its classes, because {obstacle.Reason}. {obstacle.Advice}.");
            }

            string advice = obstacle.IsAtSite ? $"{obstacle.Advice}. That applies to later runs" : obstacle.Advice;
            findings.Add(new Finding.WordsLeftOut(site, obstacle.Reason, advice));
        }

        (int cellMin, int rowsPerPerson) = (table.CellMin ?? DataSetRules.CellMinDefault, table.RowsPerPerson ?? 1);
        return new StudyAddition(site, levels, [.. findings.Distinct()])
        {
            // A study that has counted only rows so far keeps doing so, with a threshold that allows for repeated people.
            CellMin = study.CountsPeople ? cellMin : Threshold.RowsMin(Math.Max(cellMin, study.CellMin), rowsPerPerson),
            RowsPerPerson = study.CountsPeople ? rowsPerPerson : 0,
            MissingWords = MissingUnion.Of([(site, table)], study.Columns.SelectMany(column => column.Levels ?? []), []),
        };
    }

    private static SiteColumn Match(StudyColumn agreed, SiteTable table)
    {
        SiteColumn own = table.Find(agreed.Name)
            ?? throw new AgreementException($"its table has no column \"{agreed.Name}\". Map the site's name for it with "
                + "data.csv.spellings, or add an empty column, and restart the node.");
        if (own.PassedOver is { } reason)
        {
            string remedy = own.IsUnreadable ? "Then" : "Declare the column in the site's node.conf and";
            throw new AgreementException($"the run uses the column \"{agreed.Name}\", which this site withholds: {reason}. "
                + $"{remedy} restart the node, or start a new run without the column.");
        }

        if (agreed.Slot?.FindMisfit(own.Slot) is { } misfit)
        {
            throw new AgreementException(misfit);
        }

        if (agreed.IsLocalTime && own is { Kind: ColumnKind.Date, HasOffsets: null, Calendar: null })
        {
            throw new AgreementException($"the run reads \"{agreed.Name}\" in local time, but this site has a file or an SQL "
                + $"source. {NewRun}.");
        }

        return Fits(own, agreed) ? own : throw new AgreementException(
            $"the run has {DescribeValues(agreed)} in the column \"{agreed.Name}\", but this site does not. `fedactors data show "
            + "FILE` shows how the column is read. Correct it, and restart the node.");
    }

    private static bool Fits(SiteColumn own, StudyColumn agreed)
    {
        if (own.IsText != agreed.IsText && !own.IsEmpty)
        {
            return false;
        }

        if (agreed.Levels is { } levels)
        {
            return own.Words is not null || (Wording.AreYesNo(levels) ? own.IsBinary : StudyLevels.AreNumbers(levels));
        }

        if (own.Words is { } words)
        {
            return !own.HasOther && !own.HasNewWords && words.All(word => Cells.Usual.IsMissingNumber(word));
        }

        if (agreed is { Calendar: not null, IsLocalTime: true })
        {
            return own.Calendar is not null;
        }

        bool hasSameUnit = own.Unit is null || agreed.Unit is null || own.Unit == agreed.Unit;
        return hasSameUnit && agreed.IsDate == (own.Kind == ColumnKind.Date);
    }

    private static string DescribeValues(StudyColumn column) => column switch
    {
        { IsText: true } => "free text",
        { Levels: not null } => "categories",
        { IsDate: true } => "dates",
        { Unit: { } unit } => $"numbers in {unit}",
        _ => "numbers",
    };

    private void RequireSameTask(SiteTable table)
    {
        bool hasClasses = study.Column(study.Label!).Levels is not null;
        if (!DataRequest.Names([table.Label], study.Label!) || hasClasses != table.Classes is not null)
        {
            throw new AgreementException($"the run predicts \"{study.Label}\" as {(hasClasses ? "a class" : "a number")}, but "
                + "this site does not. Correct its data.csv.label or data.csv.regression, and restart the node.");
        }

        if (study.RefitsLatest && !table.HasTimes)
        {
            throw new AgreementException($"the run tests on the latest rows, but this site has no time column. {NewRun}.");
        }

        if (table.HoldOut is { IsNeeded: true } && run.Plan.HoldsOut && !study.SharesHoldOut)
        {
            throw new AgreementException($"its groups or repeated rows need data.split = shared. {NewRun}.");
        }
    }

    /// <param name="words">The words that the site has disclosed and the study lacks.</param>
    private Obstacle? FindObstacle(StudyColumn column, SiteColumn own, string[] words)
    {
        bool isLabel = column.Name == study.Label;
        if (words.Length > GrowthRules.WordsMax || !words.All(GrowthRules.IsPrintable))
        {
            return new($"a column gains at most {GrowthRules.WordsMax} of them from a site, each a short printable text", NewRun);
        }

        if (StudyWords.SeemMisspelt(own, column.Levels!, isLabel))
        {
            return new(GrowthRules.OtherSpellings, "If so, the site maps them with data.csv.spellings; if not, it lists its own "
                + $"and the run's values of \"{column.Name}\" in data.csv.categories", IsAtSite: true);
        }

        if (run.Model.From is not null || StudyNeeds.For(run.Plan.Levels, column.Name) is not null)
        {
            return new("the run's settings or model.from determine them", "Start a new run that has them");
        }

        if (!isLabel && Wording.AreYesNo(column.Levels!))
        {
            return new(GrowthRules.ThirdAnswer, NewRun);
        }

        return own.HasNewWords ? new(GrowthRules.MasksHideNothing, GrowthRules.PermissionAdvice, IsAtSite: true) : null;
    }

    /// <param name="IsAtSite">Whether the advice is for the site. A site that has been admitted is not reviewed again.</param>
    private sealed record Obstacle(string Reason, string Advice, bool IsAtSite = false);
}
