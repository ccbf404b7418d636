namespace Scenarios;

public sealed record Patient(int Age, bool Smoker, bool Died)
{
    /// <summary>Generates one hospital's patients.</summary>
    public static List<Patient> Draw(int seed)
    {
        var random = new Random(seed);
        return
        [
            .. from _ in Enumerable.Range(0, 300)
               let age = random.Next(30, 90)
               let smokes = random.Next(3) == 0
               select new Patient(age, smokes, age + (smokes ? 15 : 0) + random.Next(30) > 85),
        ];
    }
}
