using FedActors.Analyses.Pooling;

namespace FedActors.Computations.Statistics;

/// <summary>Decides a schema's <see cref="ScarceValues"/> for training in rounds, on any host.</summary>
/// <param name="tables">The descriptions of the sites whose people count.</param>
internal sealed class ScarceWords(IReadOnlyList<SiteTable> tables)
{
    private readonly FitThreshold _fit = UnnamedWords.FindThreshold(tables);

    private bool HasRareClass => tables.Any(table => table.HasRareClass);

    /// <summary>Returns the findings on the scarce classes of a schema whose people no sum has counted.</summary>
    /// <exception cref="AgreementException">Fewer than two classes remain.</exception>
    public Finding[] CheckUncounted(Schema schema)
    {
        string[] scarce = schema.Scarce?.ListClasses() ?? [];
        return CheckClasses(schema.Label, scarce, HasRareClass ? scarce : [], isPooled: false);
    }

    /// <summary>Replaces the marks of <see cref="UnnamedWords"/> by what the column sums show.</summary>
    /// <param name="isComplete">Whether the sums include every site that has described its table.</param>
    /// <exception cref="AgreementException">Fewer than two classes remain.</exception>
    public (ScarceValues? Scarce, Finding[] Findings) Count(
        ColumnLayout layout, ReadOnlySpan<float> totals, FederationStatistics found, ModelOptions model, bool isComplete)
    {
        if (!_fit.Applies)
        {
            return (null, []);
        }

        Schema draft = layout.Draft.Schema;
        List<ScarceValue> scarce = [];
        List<string> classesOfFew = [];
        List<ClippedTail> tails = [];
        for (int field = 0; field < layout.Fields.Count; field++)
        {
            string? column = field < draft.Columns.Count ? draft.Columns[field].Name : null;
            if (layout.Fields[field].Words is not { } words)
            {
                if (column is not null)
                {
                    scarce.AddRange(FindConstant(column, found.Columns[field]));
                    tails.AddRange(FindFrequentTails(column, layout.ReadPeople(totals, field)));
                }

                continue;
            }

            foreach ((string word, long people) in words.Zip(layout.ReadPeople(totals, field)))
            {
                var value = new ScarceValue(column, word);
                bool mayBeElsewhere = !isComplete && draft.Scarce?.Values.Contains(value) != true;
                if (_fit.IsScarce(people) && people < ColumnLayout.PeopleUnit && !mayBeElsewhere)
                {
                    scarce.Add(value);
                    classesOfFew.AddRange(column is null && (people > 0 || HasRareClass) ? [word] : []);
                }
            }
        }

        bool needsCaps = draft.Picture is null && ScarceRows.NeedsCaps(model, isStated: layout.Draft.Stated is not null);
        var marks = ScarceValues.Create(_fit.PeopleMin, scarce, needsCaps ? tails : null);
        long[] classes = draft.Label.IsClass ? layout.ReadPeople(totals, draft.Columns.Count) : [];
        bool isPooled = classes.Any(people => Threshold.IsFew(people, _fit.PeopleMin));
        return (marks, CheckClasses(draft.Label, marks?.ListClasses() ?? [], [.. classesOfFew], isPooled));
    }

    /// <summary>A site reports a column as constant if only a few of its people differ.</summary>
    private static ScarceValue[] FindConstant(string column, ColumnStatistics found) =>
        found.Deviation > 0 ? [] : [new ScarceValue(column) { Number = found.Mean }];

    /// <param name="people">The people below the lower limit, and those above the upper one.</param>
    private IEnumerable<ClippedTail> FindFrequentTails(string column, long[] people) =>
        people.Index().Where(tail => !_fit.IsScarce(tail.Item)).Select(tail => new ClippedTail(column, IsUpper: tail.Index == 1));

    /// <param name="ofFew">Those of the scarce classes that somebody may have.</param>
    /// <param name="isPooled">Whether the sites are known to have added their small counts.</param>
    private Finding[] CheckClasses(SchemaLabel label, string[] scarce, string[] ofFew, bool isPooled)
    {
        if (ofFew is [var first, ..]
            && RareClasses.ValidateOutcome(label.Name, first, label.Classes.Count - scarce.Length, _fit) is { } refusal)
        {
            throw new AgreementException(
                isPooled ? refusal : $"{refusal} A site's few people count only if the run masks its column sums.");
        }

        return [.. ofFew.Select(name => new Finding.ScarceClass(label.Name, name, _fit.PeopleMin))];
    }
}
