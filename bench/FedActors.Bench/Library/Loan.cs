namespace FedActors.Bench.Library;

/// <summary>A generated row with eight numbers and two categories.</summary>
internal sealed record Loan(
    float Income, float Debt, float Age, float Term, float Rate, float Amount, float Years, float Accounts, string Purpose,
    string Region, bool Repaid)
{
    public static Loan[] Draw(int seed, int count)
    {
        var random = new Random(seed);
        string[] purposes = ["car", "house", "study", "travel"], regions = ["coast", "hills", "city"];
        float Next() => (float)Math.Round(100 * random.NextDouble(), 2);
        Loan DrawOne()
        {
            var loan = new Loan(
                Next(), Next(), Next(), Next(), Next(), Next(), Next(), Next(), purposes[random.Next(4)], regions[random.Next(3)],
                false);
            double margin = loan.Income - loan.Debt + (loan.Rate * loan.Term / 100) + (loan.Purpose == "car" ? 20 : 0);
            return loan with { Repaid = margin + Next() > 80 };
        }

        return [.. Enumerable.Range(0, count).Select(_ => DrawOne())];
    }

    public static Site[] DrawSites(int rows) =>
        [.. Enumerable.Range(0, 3).Select(site => Site.From($"bank-{site}", Draw(site, rows)))];
}
