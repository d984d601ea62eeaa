create table if not exists tutorial_invoices (number int);
