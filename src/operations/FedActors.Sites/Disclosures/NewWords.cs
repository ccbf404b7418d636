namespace FedActors.Sites.Disclosures;

/// <summary>Compares a site's classes and categories with the schema of a run that has begun.</summary>
internal static class NewWords
{
    /// <summary>Returns the words that reach the disclosure threshold and that the schema lacks.</summary>
    public static WordOffer Find(Schema schema, SiteRun part) => part.Data switch
    {
        { Pictures: { } pictures } data => Compare(
            schema, SiteTable.Of(pictures, data.PicturesByClass, data.StatesClasses, part.Rules.CellMin),
            _ => part.Options.Federation.Data.Pictures.Classes),
        { Rows: { } rows } => Compare(schema, new OwnValues(part, SiteTable.Of(rows, part.Rules.CellMin)).Withhold(),
            column => SchemaFit.ValuesOf(rows.Table.Options, column)),
        _ => new WordOffer([]),
    };

    /// <summary>Limits an offer to what the site's policy and the accepted description of the run allow.</summary>
    public static WordOffer Limit(WordOffer found, SiteRun part)
    {
        if (found.IsEmpty || !part.Rules.Metrics.Allows(SiteMetrics.Columns) || part.Description is not { } run)
        {
            return new WordOffer([]);
        }

        bool isStated = !run.AgreesOnColumns || run.Schema is { IsUncounted: true };
        if (isStated || part.Rules.ExampleBudget is not null)
        {
            // Declared words do not come from rows. A table with an unknown class discloses that much by declining the run.
            return new WordOffer([.. found.NewWords.Where(word => word.IsDeclared && isStated)])
            {
                HasUndeclaredClass =
                    part.Data!.Rows is not null && found.NewWords.Any(word => word is { Column: null, IsDeclared: false }),
            };
        }

        // The default masks let sites join, whose own classes show in the weights as those of a first site do.
        bool isPartHidden = run.Protection is { IsMasked: true, FollowsQuorum: false }
            || part.Rules.Policy is { EncryptionRequired: true };
        if (isPartHidden && !part.Rules.Permissions.HasFlag(SitePermissions.NewCategories))
        {
            return new WordOffer([]) { LacksPermission = true, SeemsMisspelt = found.SeemsMisspelt };
        }

        return found with
        {
            NewWords = [.. found.NewWords.Take(GrowthRules.WordsMax + 1)],
            HasApprovedClasses = part.NeedsApproval && run.Schema is { Label.IsClass: true },
        };
    }

    /// <summary>
    /// Returns a grown schema with which the site reads the same rows as before, so that none moves between training, validation
    /// and testing. Rows that were skipped for a rare word stay skipped, because the word gets a name that no cell matches.
    /// </summary>
    public static Schema KeepRows(RunBrief brief, SiteRun part)
    {
        Schema grown = brief.Schema!;
        if (brief.Added is not { } added)
        {
            return grown;
        }

        Schema first = grown.Remove(added);
        HashSet<(string?, string)> frequent =
            [.. Find(first, part).NewWords.Select(word => (word.Column, CategoryKey.Of(word.Word)))];

        // Without pooled statistics, the schema does not say which category stood in for a rare one.
        bool skipsCategories = brief.IsUnscaled || part.Data?.Rows?.Table.Options.MissingValues == MissingValues.Drop;
        bool IsSkipped(AddedWord word) =>
            (word.Column is null || skipsCategories) && !frequent.Contains((word.Column, CategoryKey.Of(word.Word)));

        AddedWord[] own =
            [.. added.Select(word => IsSkipped(word) ? word with { Word = $"{word.Word} (at other sites)" } : word)];
        return first.Append(own) with { FirstFeatures = SchemaGrowth.MapFeatures(first, grown) };
    }

    /// <summary>Compares a site's description, to which its disclosure threshold has been applied, with a run's schema.</summary>
    /// <param name="listDeclared">Returns the words that the site's settings list for one of its columns, or null.</param>
    private static WordOffer Compare(Schema schema, SiteTable table, Func<string, IReadOnlyList<string>?> listDeclared)
    {
        IEnumerable<NewWord> FindNew(SchemaColumn known, string ownName, IReadOnlyList<string>? own, string? column)
        {
            var declared = new CategoryIndex(listDeclared(ownName) ?? []);
            return (own ?? []).Where(word => known.HasCategories && !WordOffer.IsKnown(known, schema, word))
                .Select(word => new NewWord(word, column, IsDeclared: declared.Of(word) >= 0));
        }

        IReadOnlyList<string>? named = table.WithholdsClasses ? WithheldValues.AddOther(table.Classes!).Levels : table.Classes;
        NewWord[] classes = [.. FindNew(schema.Label.AsColumn(), table.Label, named, column: null)];
        IEnumerable<NewWord> categories =
            from known in schema.Columns
            join own in table.Columns on Wording.Key(known.Name) equals Wording.Key(own.Name)
            where known.Categories.Count < FrequentLevels.CountMax && !(own.IsLongList && known.OtherCategory is not null)
            from word in FindNew(known, own.Name, own.Words, known.Name)
            select word;
        NewWord[] words = [.. classes, .. categories];
        return new WordOffer(words)
        {
            SeemsMisspelt = words.Any(word => WordOffer.FindOtherSpelling(schema, word) is not null),
            ReplacesClasses = classes.Length == table.Classes?.Count && classes.Length == schema.Label.Classes.Count,
        };
    }
}
