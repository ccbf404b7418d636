namespace FedActors.Analyses.SiteModels;

/// <summary>The rows that a site can learn from and test on, as positions in <see cref="ModelRows"/>.</summary>
/// <param name="Times">Each row's time; null if the test rows are random.</param>
internal sealed record RowSplit(int[] Training, int[] Test, People People, double[]? Times)
{
    public static RowSplit Create(OwnRows own, ModelRows rows)
    {
        (People people, double[]? times) = (own.Source.PeopleOf(own.Lines), own.Source.TimesOf(own.Lines));
        bool IsUsable(int row) => double.IsFinite(rows.Outcomes[row]);
        (int[] test, int[] training) = HoldOut.Divide(own.Sides);
        if (own.HoldsOutLatest)
        {
            double share = rows.Model.Card.Split == SplitRecord.Refitted ? 0 : own.Source.Data.TestShare;
            (training, test) = new TimeSplit(times!, people).Divide(Enumerable.Range(0, own.Lines.Length).Where(IsUsable), share);
        }

        test = Array.FindAll(test, row => own.MayTest(own.Lines[row]));
        return new([.. training.Where(IsUsable).Order()], [.. test.Where(IsUsable).Order()], people, times);
    }

    public int[] NumberPeople(int[] rows) => Array.ConvertAll(rows, row => People[row]);

    public int CountPeople(IEnumerable<int> rows) => rows.DistinctBy(row => People[row]).Count();
}
