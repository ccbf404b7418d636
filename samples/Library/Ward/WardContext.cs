using Microsoft.EntityFrameworkCore;

namespace Ward;

internal sealed record Patient(int Id, string Name, int Age, bool Smoker, bool Died);

/// <summary>What is known of a patient when a prediction is needed.</summary>
internal sealed record Admission(int Age, bool Smoker);

internal sealed class WardContext(DbContextOptions<WardContext> options) : DbContext(options)
{
    public DbSet<Patient> Patients => Set<Patient>();

    /// <summary>Creates the database with generated patients, unless it exists.</summary>
    public void FillIfNew()
    {
        if (!Database.EnsureCreated())
        {
            return;
        }

        for (int id = 1; id <= 500; id++)
        {
            (int age, bool smokes) = (Random.Shared.Next(30, 90), Random.Shared.Next(3) == 0);
            Patients.Add(new Patient(id, $"Patient {id}", age, smokes, age + (smokes ? 15 : 0) + Random.Shared.Next(30) > 85));
        }

        SaveChanges();
    }
}
