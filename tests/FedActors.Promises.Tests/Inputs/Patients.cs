namespace FedActors.Promises.Tests.Inputs;

/// <summary>Draws tables of patients. The seed decides the strength and the sign of each effect, and the rows.</summary>
internal sealed class Patients
{
    public const int ClassCount = 5;

    public static readonly string[] Numbers = [nameof(Row.Age), nameof(Row.Pressure), nameof(Row.Creatinine), nameof(Row.Bill)];

    private const int FreshRows = 400, Visits = 4, CommonWards = 3, CostlyWard = 2;

    private static readonly string[] Categories = [nameof(Row.Ward), nameof(Row.Sex)];
    private static readonly string[] Wards = ["cardiology", "geriatrics", "surgery", "neurology", "oncology"];

    private readonly Shape _shape;
    private readonly Target _target;
    private readonly bool _hasSpecialties;
    private readonly Random _random;
    private readonly double[] _effects;

    private Patients(Shape shape, Target target, bool hasSpecialties, int seed)
    {
        (_shape, _target, _hasSpecialties, _random) = (shape, target, hasSpecialties, Draws.Start(seed, "patients"));
        _effects = Draws.Repeat(4, () => _random.Choose(-1, 1) * (1 + (0.5 * _random.NextDouble())));
    }

    private bool HasFiveClasses => _shape is Shape.UnlikeSites or Shape.FiveClasses;

    /// <param name="rows">The number of rows at each site.</param>
    /// <param name="mix">Null to give specialties only to the ordinary table.</param>
    /// <param name="target">Null for the usual label of this shape.</param>
    public static Problem Draw(Shape shape, int seed, int rows, SiteMix? mix, Target? target = null)
    {
        bool hasSpecialties = mix is null ? shape == Shape.Ordinary : mix == SiteMix.Specialties;
        string table = hasSpecialties ? $"{shape} {seed} with specialties" : $"{shape} {seed}";
        target ??= shape is Shape.TwoPeaks or Shape.LongTail ? Target.Number : Target.Class;
        var patients = new Patients(shape, target.Value, hasSpecialties, seed);

        // What a model can learn depends on the number of events or people, and not on the number of rows.
        int count = shape is Shape.RareOutcome or Shape.SeveralVisits ? 3 * rows : rows;
        SiteRows[] sites = [.. Problem.SiteNames.Select((name, site) => patients.DrawSite(name, site, count))];
        return new Problem(table, target.Value, patients.ListColumns(), sites)
        {
            HasGroups = shape == Shape.SeveralVisits,
            HasSpecialties = hasSpecialties,
        };
    }

    /// <summary>At unlike sites, each of the last two has a class of its own.</summary>
    public static int DrawClass(Random random, Shape shape, int site)
    {
        if (shape != Shape.UnlikeSites)
        {
            return random.Next(ClassCount);
        }

        return site < 3 ? random.Next(3) : random.Choose(site - 3, site);
    }

    public static string NameClass(int number) => $"type-{(char)('a' + number)}";

    private string[] ListColumns()
    {
        if (HasFiveClasses)
        {
            return Numbers;
        }

        return _shape == Shape.OnlyCategories ? Categories : [.. Numbers, .. Categories];
    }

    private SiteRows DrawSite(string name, int site, int count)
    {
        Row[] rows = Draws.Repeat(count, () => DrawPerson(site));
        if (_shape == Shape.SeveralVisits)
        {
            rows = [.. rows.Take(count / Visits).SelectMany(person => Draws.Repeat(Visits, () => DrawVisit(person)))];
        }

        if (_shape == Shape.RareClass)
        {
            rows = [.. rows[..2].Select(row => row with { Outcome = "moved" }), .. rows[2..]];
        }

        return new SiteRows(name, rows, Draws.Repeat(FreshRows, () => DrawPerson(site)));
    }

    private Row DrawVisit(Row person) => person with { Pressure = Math.Round(person.Pressure + (3 * _random.NextNormal()), 1) };

    private Row DrawPerson(int site)
    {
        double[] z = Draws.Repeat(Numbers.Length, _random.NextNormal);
        (int ward, int sex) = (DrawWard(site), _random.Next(2));
        if (!HasFiveClasses)
        {
            return AddLabel(CreateRow(z, ward, sex), ComputeRisk(z, ward, sex));
        }

        // The classes lie on a circle, so each overlaps with two neighbours.
        int number = DrawClass(_random, _shape, site);
        double angle = _effects[0] + (number * Math.Tau / ClassCount);
        z[0] = (0.45 * z[0]) + (1.25 * Math.Cos(angle));
        z[1] = (0.45 * z[1]) + (1.25 * Math.Sin(angle));
        return CreateRow(z, ward, sex) with { Outcome = NameClass(number) };
    }

    private int DrawWard(int site) => _hasSpecialties ? (site + _random.Next(2)) % Wards.Length : _random.Next(CommonWards);

    private Row CreateRow(double[] z, int ward, int sex) => new()
    {
        Pseudonym = $"K{_random.GetHexString(9)}",
        Age = Math.Round(60 + (10 * z[0])),
        Pressure = Math.Round(130 + (15 * z[1])),
        Creatinine = Math.Round(1.1 + (0.2 * z[2]), 2),
        Bill = Math.Round(5000 + (900 * z[3])),
        Ward = Wards[ward],
        Sex = sex == 0 ? "female" : "male",
    };

    private double ComputeRisk(double[] z, int ward, int sex)
    {
        // Specialties have high and low risks in turn, so a site's own wards say nothing about the others.
        int level = _hasSpecialties ? (2 * (ward % 2)) - 1 : ward - 1;
        double ofCategories = (1.5 * _effects[0] * level) + (_effects[1] * (sex - 0.5));
        double linear = ofCategories + (_effects[2] * z[0]) + (_effects[3] * z[2]);
        return _shape switch
        {
            Shape.OnlyCategories => ofCategories,
            Shape.Interaction => linear + (4 * z[0] * z[2]),
            Shape.RareOutcome => linear - 5.5,
            _ => linear,
        };
    }

    private Row AddLabel(Row row, double risk)
    {
        if (_target == Target.Class)
        {
            return row with { Outcome = _random.NextDouble() < 1 / (1 + Math.Exp(-risk)) ? "yes" : "no" };
        }

        if (_target == Target.Survival)
        {
            double death = -365 * Math.Log(1 - _random.NextDouble()) / Math.Exp(0.7 * risk), end = 730 * _random.NextDouble();
            return row with { Amount = Math.Ceiling(Math.Min(death, end)), Died = death < end ? 1 : 0 };
        }

        double noise = _random.NextNormal();
        if (_shape == Shape.LongTail)
        {
            return row with { Amount = Math.Round(1000 * Math.Exp((0.3 * risk) + (0.5 * noise))) };
        }

        double peak = row.Ward == Wards[CostlyWard] ? 9000 : 200;
        return row with { Amount = Math.Round(peak * Math.Exp((0.05 * risk) + (0.2 * noise))) };
    }
}
